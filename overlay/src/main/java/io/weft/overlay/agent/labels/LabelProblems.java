package io.weft.overlay.agent.labels;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.input.InputText;
import io.weft.overlay.labels.DiscoveryQuery;
import io.weft.overlay.labels.LabelServices;
import io.weft.overlay.labels.Labelled;
import io.weft.overlay.records.LabelGroup;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reports labels that have no effect: service labels on their endpoint's host, and discovery labels
 * on the host that serves them. Until one does, they may be meant for another tool.
 */
public final class LabelProblems implements Controller {
  /**
   * The delay before labels are checked. It covers a burst of containers, and the creation of their
   * service.
   */
  private static final long SETTLE_MILLIS = 2_000;

  /**
   * How long a discovery response's omissions are reported: several of Prometheus's default
   * intervals.
   */
  private static final long SERVED_MILLIS = 300_000;

  private static final int MAX_NAMED = 3;

  /** Reports the labels that a discovery response rejected. */
  public record Served(DiscoveryQuery query, List<Labelled.Rejection> rejections)
      implements HostInput {}

  record Omission(String subject, String cause) {
    Omission(Labelled.Rejection rejection) {
      this(rejection.source().toString(), rejection.cause());
    }
  }

  private record Report(Set<Omission> omissions, long untilNanos) {}

  private final ClusterContext cluster;
  private final HostContext context;
  private final LabelIndex index;
  private final UnattachedContainers unattached;
  private final Map<DiscoveryQuery, Report> served = new LinkedHashMap<>();
  private List<Omission> own = List.of();
  private long revision;
  private long dueNanos = Long.MAX_VALUE;

  public LabelProblems(ClusterContext cluster, LabelIndex index) {
    this.cluster = cluster;
    context = cluster.context();
    this.index = index;
    unattached = new UnattachedContainers(cluster);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Served.class, this::served);
    bus.on(UnattachedContainers.Listed.class, unattached::publish);
  }

  /**
   * Records a discovery response's omissions. Each also gets an event, since the problem lists only
   * a few.
   */
  private void served(Served response) {
    DiscoveryQuery query = response.query();
    Set<Omission> omissions = new LinkedHashSet<>();
    response.rejections().forEach(rejection -> omissions.add(new Omission(rejection)));
    if (query.exclusive()) {
      unattached.forEach(
          query.tool(),
          names -> omissions.add(new Omission(names, "not running on a Weft network")));
    }
    served.values().removeIf(last -> last.untilNanos() <= context.now());
    for (Omission omission : omissions) {
      if (served.values().stream().noneMatch(last -> last.omissions().contains(omission))) {
        context.event(
            "discovery-omitted",
            InputText.escape(omission.subject()),
            InputText.escape(omission.cause()));
      }
    }
    served.put(query, new Report(omissions, context.inMillis(SERVED_MILLIS)));
  }

  @Override
  public boolean isDirty() {
    return revision != index.revision()
        && dueNanos == Long.MAX_VALUE
        && !(index.isEmpty() && own.isEmpty());
  }

  @Override
  public void runDue() {
    if (isDirty()) {
      dueNanos = context.inMillis(SETTLE_MILLIS);
    } else if (dueNanos <= context.now()) {
      dueNanos = Long.MAX_VALUE;
      revision = index.revision();
      own =
          new LabelServices(cluster.replica().view(), index.with(LabelGroup.SERVICE))
              .rejections().stream()
                  .filter(rejection -> rejection.source().host().id().equals(context.self))
                  .map(Omission::new)
                  .toList();
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return dueNanos;
  }

  @Override
  public void problems(Consumer<Problem> report) {
    index.invalid().problem().ifPresent(report);
    summary(own)
        .ifPresent(text ->
            report.accept(
                Problem.warn(
                    "service-labels",
                    text,
                    "correct the labels; see 'weft help guides/services'")));
    summary(
            served.values().stream()
                .filter(last -> last.untilNanos() > context.now())
                .flatMap(last -> last.omissions().stream())
                .toList())
        .ifPresent(text ->
            report.accept(
                Problem.warn(
                    "discovery-labels",
                    text,
                    "correct the labels or the container; 'weft events' lists each one; see 'weft help guides/services'")));
  }

  /** Summarizes the omissions with one endpoint per cause, since replicas share a cause. */
  static Optional<String> summary(List<Omission> omissions) {
    Map<String, String> byCause = new LinkedHashMap<>();
    omissions.forEach(
        r -> byCause.putIfAbsent(r.cause(), InputText.escape(r.subject() + ": " + r.cause())));
    String more =
        byCause.size() > MAX_NAMED ? " (and " + (byCause.size() - MAX_NAMED) + " more)" : "";
    return byCause.values().stream()
        .limit(MAX_NAMED)
        .reduce((a, b) -> a + "; also " + b)
        .map(text -> text + more);
  }
}
