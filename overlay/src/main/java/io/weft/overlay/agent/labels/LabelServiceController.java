package io.weft.overlay.agent.labels;

import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.labels.LabelServices;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.batch.Batch;
import io.weft.overlay.registry.services.ServiceCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.request.Reply;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates, changes and removes the services of {@link LabelServices}. Only the leader acts, so that
 * hosts with different views cannot undo each other's changes.
 */
public final class LabelServiceController implements Controller {
  private static final long SETTLE_MILLIS = 200;
  private static final long RETRY_MILLIS = 5_000;

  /**
   * The delay before an abandoned service is removed, so that it keeps its address while its
   * containers are replaced.
   */
  private static final long LINGER_MILLIS = 30_000;

  private static final int MAX_PENDING = 32;

  private record Failure(String cause, long retryNanos) {}

  private final ClusterContext cluster;
  private final HostContext context;
  private final LabelIndex index;
  private final Set<String> pending = new TreeSet<>();
  private final Map<String, Long> removalNanos = new TreeMap<>();
  private final Map<String, Failure> failures = new TreeMap<>();
  private @Nullable String awaited;
  private boolean leading;
  private long revision;
  private long dueNanos = Long.MAX_VALUE;

  public LabelServiceController(ClusterContext cluster, LabelIndex index) {
    this.cluster = cluster;
    context = cluster.context();
    this.index = index;
  }

  private boolean mustAct() {
    return !(index.isEmpty() && cluster.replica().view().owners().isEmpty())
        && cluster.voters().leads();
  }

  @Override
  public boolean isDirty() {
    return leading != mustAct() || (leading && revision != index.revision());
  }

  @Override
  public void runDue() {
    if (isDirty()) {
      leading = mustAct();
      revision = index.revision();
      dueNanos = Math.min(dueNanos, context.inMillis(SETTLE_MILLIS));
    }
    if (!leading) {
      dueNanos = Long.MAX_VALUE;
      removalNanos.clear();
      failures.clear();
    } else if (dueNanos <= context.now()) {
      reconcile();
    }
  }

  private void reconcile() {
    RegistryView registry = cluster.replica().view();
    LabelServices wanted = new LabelServices(registry, index.with(LabelGroup.SERVICE));
    Map<String, RegistryCommand> due = new TreeMap<>(wanted.changes());
    // An admin whose records are missing may still run the containers.
    awaited =
        wanted.abandoned().isEmpty()
            ? null
            : index.awaited(registry::isAdmin).map(Host::name).orElse(null);
    Set<String> abandoned = awaited == null ? wanted.abandoned() : Set.of();
    removalNanos.keySet().retainAll(abandoned);
    for (String name : abandoned) {
      if (removalNanos.computeIfAbsent(name, _ -> context.inMillis(LINGER_MILLIS))
          <= context.now()) {
        due.put(name, new ServiceCommands.RemoveService(name));
      }
    }
    failures.keySet().retainAll(due.keySet());
    dueNanos =
        due.isEmpty() && wanted.abandoned().isEmpty()
            ? Long.MAX_VALUE
            : context.inMillis(RETRY_MILLIS);
    if (!index.isCatchingUp()) {
      due.forEach(this::submit);
    }
  }

  private void submit(String name, RegistryCommand change) {
    Failure last = failures.get(name);
    if ((last == null || last.retryNanos() <= context.now())
        && pending.size() < MAX_PENDING
        && pending.add(name)) {
      cluster
          .proposer()
          .submit(
              new Batch(ResourceId.LABELS, List.of(change)),
              Reply.of(
                  _ -> finished(name, null),
                  refusal ->
                      finished(
                          name, new Failure(refusal.message(), context.inMillis(RETRY_MILLIS)))));
    }
  }

  private void finished(String name, @Nullable Failure failure) {
    pending.remove(name);
    failures.compute(name, (_, _) -> failure);
    dueNanos = Math.min(dueNanos, context.inMillis(SETTLE_MILLIS));
  }

  @Override
  public long nextDeadlineNanos() {
    return dueNanos;
  }

  @Override
  public void problems(Consumer<Problem> report) {
    if (leading && awaited != null && !index.isCatchingUp()) {
      report.accept(
          Problem.warn(
              "service-labels-kept",
              "services from labels that seem unused are kept, because the containers of host "
                  + awaited
                  + " are unknown",
              "start or remove that host, or run 'weft service rm'"));
    }
    failures.entrySet().stream()
        .findFirst()
        .ifPresent(first ->
            report.accept(
                Problem.warn(
                    "service-labels-refused",
                    "the labels of service '%s' cannot be applied: %s"
                        .formatted(first.getKey(), first.getValue().cause()),
                    "remove the cause; the leader keeps retrying")));
  }
}
