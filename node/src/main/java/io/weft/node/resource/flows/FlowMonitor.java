package io.weft.node.resource.flows;

import io.weft.hostnet.flow.FlowLog;
import io.weft.hostnet.flow.FlowSample;
import io.weft.hostnet.policy.DropCounters;
import io.weft.hostnet.policy.PolicyEnforcer;
import io.weft.linux.ffi.PollThread;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.policy.ScanDetector;
import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.Network;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this host's recent flows, and reports port scans. Thread-safe. */
public final class FlowMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FlowMonitor.class);

  /** Of each verdict, so that busy traffic does not push out the denials. */
  private static final int RETAINED = 1_000;

  /** The pause after a batch, since each one interrupts the control thread. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** A smaller batch has not reached the kernel's rate limit. */
  private static final int BUSY_BATCH = 25;

  private final CoreClient core;
  private final PolicyEnforcer enforcer;
  private final ScanDetector scans = new ScanDetector();
  private final Deque<FlowView> allowed = new ArrayDeque<>();
  private final Deque<FlowView> denied = new ArrayDeque<>();
  private final Deque<FlowView> audited = new ArrayDeque<>();
  private final FlowHistory history = new FlowHistory();
  private List<Network> networks = List.of();
  private long unsampled;
  private long lastBatchMillis;
  private long index;
  private volatile @Nullable String unavailable;
  private Runnable stop = () -> {};

  public FlowMonitor(CoreClient core, PolicyEnforcer enforcer) {
    this.core = core;
    this.enforcer = enforcer;
  }

  /** Starts reading samples, if the kernel provides them. */
  public void start(Consumer<HostEvent> events) {
    if (enforcer.kernel().flowLog()) {
      subscribe(events);
    } else {
      unavailable = "this kernel cannot log bridged packets; run 'weft doctor'";
    }
  }

  private void subscribe(Consumer<HostEvent> events) {
    try {
      FlowLog log = new FlowLog();
      unsampled = DropCounters.read(enforcer.kernel()).unsampled();
      Thread.startVirtualThread(this::noteRestart);
      PollThread reader =
          new PollThread(
              "weft-flows",
              log.fd(),
              () -> {
                process(log.take(this::noteLoss), events);
                return PollThread.FOREVER;
              });
      stop =
          () -> {
            var _ = reader.stop().thenRun(log::close);
          };
    } catch (RuntimeException e) {
      unavailable = String.valueOf(e.getMessage());
      LOG.warn("event=flows-unavailable cause=\"{}\"", unavailable);
    }
  }

  private void process(List<FlowSample> samples, Consumer<HostEvent> events) {
    if (samples.isEmpty()) {
      return;
    }
    try {
      FlowNames names = names();
      for (FlowSample sample : samples) {
        add(names, sample)
            .filter(
                flow ->
                    sample.denied() != null
                        && !sample.midstream()
                        && scans.denied(
                            System.nanoTime(),
                            flow.network() + " " + flow.fromIp(),
                            flow.toIp() + " " + flow.port()))
            .ifPresent(flow -> events.accept(scan(flow)));
      }
      if (samples.size() >= BUSY_BATCH) {
        checkUnsampled();
      }
    } catch (ApiException e) {
      noteLoss();
      LOG.debug("event=flows-skipped cause=\"{}\"", e.getMessage()); // the control loop is busy
    }
    LockSupport.parkNanos(PAUSE_NANOS);
  }

  private static HostEvent scan(FlowView last) {
    return new HostEvent(
        "port-scan",
        last.from(),
        "%s in network %s was denied on %d ports or addresses within %d s, last %s %s"
            .formatted(
                last.fromIp(),
                last.network(),
                ScanDetector.TARGETS,
                ScanDetector.WINDOW.toSeconds(),
                last.to(),
                last.port()));
  }

  private synchronized Optional<FlowView> add(FlowNames names, FlowSample sample) {
    lastBatchMillis = System.currentTimeMillis();
    Optional<FlowView> described = remember(names, ++index, sample);
    described.ifPresent(
        flow -> {
          Deque<FlowView> recent =
              flow.direction() != null ? denied : flow.wouldDeny().isEmpty() ? allowed : audited;
          recent.addLast(flow);
          if (recent.size() > RETAINED) {
            recent.removeFirst();
          }
        });
    return described;
  }

  private Optional<FlowView> remember(FlowNames names, long number, FlowSample sample) {
    long now = System.currentTimeMillis();
    var described = names.describe(number, enforcer.portOf(sample.device()), sample);
    if (described.isPresent()) {
      FlowView view = described.get().view();
      described
          .get()
          .connections()
          .forEach(
              flow ->
                  history.add(flow, view.direction() == null, !view.wouldDeny().isEmpty(), now));
    } else if (sample.denied() == null) {
      history.missed(
          FlowHistory.Gap.VANISHED,
          names.networkOf(sample.source()).orElse(FlowHistory.ALL_NETWORKS),
          now);
    }
    return described.map(FlowNames.Described::view);
  }

  /** Also drops the history of removed networks. */
  private synchronized FlowNames names() {
    FlowNames names = core.look(FlowNames::new);
    Set<String> ids = names.registered().stream().map(Network::id).collect(Collectors.toSet());
    networks.stream()
        .filter(old -> !ids.contains(old.id()))
        .forEach(old -> history.forget(old.name()));
    networks = names.registered();
    return names;
  }

  private void noteRestart() {
    long now = System.currentTimeMillis();
    try {
      core.look(FlowMonitor::usedNetworks)
          .forEach(old -> history.missed(FlowHistory.Gap.RESTARTED, old, now));
    } catch (ApiException _) {
      history.missed(FlowHistory.Gap.RESTARTED, FlowHistory.ALL_NETWORKS, now);
    }
  }

  /** A host keeps a block after its last endpoint has gone. */
  private static List<String> usedNetworks(HostCore host) {
    return Stream.concat(
            host.allocations().stream().map(LocalEndpoint::networkName),
            host.registry().leasesOf(host.self().id()).stream().map(Lease::networkName))
        .toList();
  }

  private void noteLoss() {
    history.missed(FlowHistory.Gap.SAMPLED, FlowHistory.ALL_NETWORKS, System.currentTimeMillis());
  }

  private synchronized void checkUnsampled() {
    long before = unsampled;
    unsampled = DropCounters.read(enforcer.kernel()).unsampled();
    if (unsampled != before && unsampled > 0) { // a rewritten table counts from 0
      history.missed(FlowHistory.Gap.SAMPLED, FlowHistory.ALL_NETWORKS, lastBatchMillis);
    }
  }

  /** This host's flows by workload. */
  WorkloadFlowsView report(FlowQuery query) {
    if (unavailable != null) {
      return WorkloadFlowsView.missing(unavailable);
    }
    if (!core.look(host -> host.registry().supports(Capability.HOST_POLICY))) {
      return WorkloadFlowsView.missing("flows need feature level 2; upgrade every host");
    }
    long now = System.currentTimeMillis();
    List<String> gaps = new ArrayList<>();
    if (query.thorough()) {
      var _ = core.confirm(); // a policy may just have been applied on another host
    }
    FlowNames names = names();
    if (query.thorough()) {
      List<LocalEndpoint> endpoints =
          core.look(HostCore::localEndpoints).stream()
              .filter(
                  e ->
                      query.covers(e.networkName())
                          && e.record().gateway() == null
                          && !e.netns().isEmpty())
              .toList();
      int unread = OpenConnections.list(endpoints, names, sample -> remember(names, 0, sample));
      if (unread > 0) {
        gaps.add("the open connections of " + unread + " endpoints could not be listed");
      }
    }
    checkUnsampled();
    WorkloadFlowsView report = history.report(query, names.policies(), now);
    gaps.addAll(report.gaps());
    return new WorkloadFlowsView(report.flows(), gaps);
  }

  synchronized FlowsView after(long after, boolean deniedOnly) {
    if (unavailable != null) {
      throw new ApiException(ErrorKind.REFUSED, "flows are unavailable: " + unavailable);
    }
    long seen = after > index ? 0 : after; // the agent has restarted
    return new FlowsView(
        Stream.concat(
                denied.stream(),
                deniedOnly ? Stream.of() : Stream.concat(allowed.stream(), audited.stream()))
            .filter(flow -> flow.index() > seen)
            .sorted(Comparator.comparingLong(FlowView::index))
            .toList(),
        index);
  }

  @Override
  public void close() {
    stop.run();
  }
}
