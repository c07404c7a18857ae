package io.weft.node.resource.flows;

import io.weft.hostnet.flow.FlowLog;
import io.weft.hostnet.flow.FlowSample;
import io.weft.hostnet.flow.FlowSample.Arrival;
import io.weft.hostnet.policy.DropCounters;
import io.weft.hostnet.policy.PolicyEnforcer;
import io.weft.linux.ffi.PollThread;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.FlowView;
import io.weft.node.api.view.FlowsView;
import io.weft.node.api.view.WorkloadFlowsView;
import io.weft.node.control.CoreClient;
import io.weft.node.dns.rules.LookupListener;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.policy.ScanDetector;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.PolicyDirection;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this host's recent flows, and reports port scans. Thread-safe. */
public final class FlowMonitor implements LookupListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FlowMonitor.class);

  /** The pause after a batch, since each one interrupts the control thread. */
  private static final Duration PAUSE = Duration.ofMillis(250);

  /** How long a sample waits for the owner of its port. */
  private static final Duration DISCOVERY = Duration.ofSeconds(5);

  /** The batch size from which the kernel's rate limit may have been reached. */
  private static final int BUSY_BATCH = 25;

  /** How long a new flow may stay unsaved. */
  private static final Duration SAVE_DELAY = Duration.ofSeconds(10);

  /** The longest restart that does not count as a gap in the history. */
  private static final Duration BRIEF_RESTART = Duration.ofMinutes(1);

  private final AtomicBoolean saving = new AtomicBoolean();
  private final CoreClient core;
  private final PolicyEnforcer enforcer;
  private final BiConsumer<String, ByteBuffer> dnsResponses;
  private final ScanDetector scans = new ScanDetector();
  private final FlowQueue queue = new FlowQueue(this::noteLoss);
  private final ResolvedNames resolved = new ResolvedNames();
  private final DepartedEndpoints departed = new DepartedEndpoints(resolved::forget);
  private final RecentFlows recent = new RecentFlows();
  private final FlowHistory history = new FlowHistory();
  private final FlowFile file;
  private volatile List<Network> networks = List.of();

  /** Whether the saved flows have been read, so that the file may be replaced. */
  private volatile boolean restored;

  /** Whether samples are waiting for the owner of their port. */
  private boolean undiscovered;

  private long unsampled;
  private long unsampledDns;
  private long lastBatchMillis;
  private volatile Consumer<HostEvent> events = _ -> {};
  private volatile @Nullable String unavailable;
  private Runnable stop = () -> {};

  public FlowMonitor(
      CoreClient core,
      PolicyEnforcer enforcer,
      BiConsumer<String, ByteBuffer> dnsResponses,
      Path saved) {
    file = new FlowFile(saved, history);
    this.dnsResponses = dnsResponses;
    this.core = core;
    this.enforcer = enforcer;
  }

  /** Starts reading samples, if the kernel provides them. */
  public void start(Consumer<HostEvent> events) {
    this.events = events;
    if (enforcer.kernel().flowLog()) {
      subscribe();
    } else {
      unavailable = "this kernel cannot log bridged packets; run 'weft doctor'";
    }
  }

  /** Follows the core's state. Call it on the control thread after each step. */
  public void observe(PolicyQueries host) {
    departed.update(host.plannedNetworks(), host::allocations);
  }

  @Override
  public void onLookup(
      List<String> endpointIds,
      String name,
      List<InetAddress> addresses,
      int ttlSeconds,
      boolean refused) {
    onAddresses(endpointIds, name, addresses, ttlSeconds);
    FlowQueue.Outcome outcome = refused ? FlowQueue.Outcome.REFUSED : FlowQueue.Outcome.ANSWERED;
    if (!queue.addLookup(new FlowQueue.Lookup(endpointIds, name, outcome)) && !refused) {
      noteGap(FlowHistory.Gap.LOOKUPS_SKIPPED);
    }
  }

  @Override
  public void onUnresolved(List<String> endpointIds, String name) {
    var _ = queue.addLookup(new FlowQueue.Lookup(endpointIds, name, FlowQueue.Outcome.FAILED));
  }

  @Override
  public void onAddresses(
      List<String> endpointIds, String name, List<InetAddress> addresses, int ttlSeconds) {
    for (String id : endpointIds) {
      resolved
          .add(id, name, addresses, ttlSeconds, System.currentTimeMillis())
          .forEach(sample -> queue.addRenamed(arrived(DeviceNames.port(id), sample)));
    }
  }

  private void subscribe() {
    try {
      FlowLog log = new FlowLog();
      DropCounters counters = DropCounters.read(enforcer.kernel());
      unsampled = counters.unsampled();
      unsampledDns = counters.unsampledDns();

      enforcer.onRepair(() -> noteGap(FlowHistory.Gap.FLUSHED));
      PollThread reader =
          new PollThread(
              "weft-flows",
              log.fd(),
              () -> {
                // Without a pause, because a short job's interfaces are about to go.
                log.take(
                        this::noteLoss,
                        dns -> dnsResponses.accept(portOf(dns.device()), dns.message()))
                    .forEach(sample -> queue.addSample(atPort(sample)));
                return PollThread.FOREVER;
              });
      Thread batches = Thread.startVirtualThread(this::processBatches);
      stop =
          () -> {
            batches.interrupt();
            var _ = reader.stop().thenRun(log::close);
          };
    } catch (RuntimeException e) {
      unavailable = String.valueOf(e.getMessage());
      LOG.warn("event=flows-unavailable cause=\"{}\"", unavailable);
    }
  }

  private FlowQueue.Sample atPort(FlowSample sample) {
    return arrived(portOf(sample.device()), sample);
  }

  /**
   * The bridge port of the endpoint that has a gateway link or side port, or else the device
   * itself.
   */
  private String portOf(String device) {
    return DeviceNames.isGateway(device)
        ? DeviceNames.portOfGateway(device)
        : enforcer.sidePorts().owners().getOrDefault(device, List.of(device)).getFirst();
  }

  private FlowQueue.Sample arrived(String port, FlowSample sample) {
    return new FlowQueue.Sample(port, sample, departed.snapshot(), System.nanoTime());
  }

  /**
   * Records a sample, or defers it while its port's owner is unknown. A port can send before the
   * core has planned it.
   */
  private void addOrDefer(FlowNames names, FlowQueue.Sample sample) {
    if (!sample.port().isEmpty()
        && !names.knows(sample.port())
        && System.nanoTime() - sample.nanos() < DISCOVERY.toNanos()) {
      undiscovered |= sample.packet().denied() == null;
      queue.addSample(sample);
    } else {
      addSample(names, sample);
    }
  }

  private void processBatches() {
    restore();
    try {
      while (true) {
        queue.awaitAny();
        processQueued();
        saveSoon();
        Thread.sleep(PAUSE);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void saveSoon() {
    if (saving.compareAndSet(false, true)) {
      CompletableFuture.delayedExecutor(
              SAVE_DELAY.toSeconds(), TimeUnit.SECONDS, Thread::startVirtualThread)
          .execute(() -> {
            saving.set(false);
            if (restored) {
              file.save(networks, false);
            }
          });
    }
  }

  private synchronized void processQueued() {
    undiscovered = false;
    if (queue.isEmpty()) {
      return;
    }
    FlowQueue.Batch batch = queue.take();
    try {
      FlowNames names = names();
      batch.lookups().forEach(lookup -> addLookup(names, lookup));
      batch.renamed().forEach(sample -> remember(names, 0, sample));
      batch.samples().forEach(sample -> addOrDefer(names, sample));
      if (batch.samples().size() >= BUSY_BATCH) {
        checkUnsampled();
      }
    } catch (ApiException e) {
      noteLoss();
      LOG.debug("event=flows-skipped cause=\"{}\"", e.getMessage()); // the control loop is busy
    } catch (RuntimeException e) {
      noteLoss();
      LOG.warn("event=flows-skipped", e);
    }
  }

  /** Returns whether every queued sample could be processed. */
  private synchronized boolean drain() {
    processQueued();
    return !undiscovered;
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

  private void addLookup(FlowNames names, FlowQueue.Lookup lookup) {
    List<Connection> flows = names.lookups(lookup);
    if (flows.isEmpty() && lookup.outcome() == FlowQueue.Outcome.ANSWERED) {
      noteGap(FlowHistory.Gap.LOOKUPS_SKIPPED);
    }
    for (Connection flow : flows) {
      FlowView view =
          names.view(
              recent.nextIndex(), flow, lookup.refused() ? PolicyDirection.EGRESS : null, false);
      history.add(flow, view, System.currentTimeMillis());
      if (lookup.refused() || !view.wouldDeny().isEmpty()) {
        recent.add(view, false);
      }
    }
  }

  private void addSample(FlowNames names, FlowQueue.Sample sample) {
    lastBatchMillis = System.currentTimeMillis();
    FlowSample packet = sample.packet();
    names
        .senderAt(sample.port())
        .filter(_ -> packet.arrival() == Arrival.DIRECT)
        .ifPresent(id -> resolved.connected(id, packet, lastBatchMillis));
    remember(names, recent.nextIndex(), sample)
        .ifPresent(described -> {
          FlowView flow = described.view();
          recent.add(flow, described.named());
          if (packet.denied() != null
              && !packet.midstream()
              && scans.denied(
                  System.nanoTime(),
                  flow.network() + " " + flow.fromIp(),
                  flow.toIp() + " " + flow.port())) {
            events.accept(scan(flow));
          }
        });
  }

  private Optional<FlowNames.Described> remember(
      FlowNames names, long number, FlowQueue.Sample queued) {
    long now = System.currentTimeMillis();
    FlowSample sample = queued.packet();
    var described = names.describe(number, queued);
    if (described.isPresent()) {
      FlowView view = described.get().view();
      List<Connection> all = described.get().connections();
      if (all.stream().map(flow -> flow.to().domain()).distinct().count()
              >= ResolvedNames.MAX_PER_ADDRESS
          && sample.denied() == null) {
        all.forEach(flow -> history.missed(FlowHistory.Gap.SHARED_ADDRESS, flow.network(), now));
      }
      all.forEach(flow -> history.add(flow, view, now));
    } else if (sample.denied() == null && sample.arrival() == Arrival.DIRECT) {
      history.missed(
          FlowHistory.Gap.VANISHED,
          names.networkOf(sample.source()).orElse(FlowHistory.ALL_NETWORKS),
          now);
    }
    return described;
  }

  /** Takes a snapshot for naming flows, and drops the history of removed networks. */
  private synchronized FlowNames names() {
    FlowNames names =
        core.policies(host ->
            new FlowNames(
                host, departed.list(), resolved, enforcer.grants(), enforcer.addresses()));
    Set<String> ids = names.registered().stream().map(Network::id).collect(Collectors.toSet());
    networks.stream()
        .filter(old -> !ids.contains(old.id()))
        .forEach(old -> history.forget(old.name()));
    networks = names.registered();
    return names;
  }

  private synchronized void restore() {
    long now = System.currentTimeMillis();
    try {
      networks = core.registry(RegistryView::networks);
      if (now - file.load(networks) > BRIEF_RESTART.toMillis()) {
        core.endpoints(FlowMonitor::usedNetworks)
            .forEach(old -> history.missed(FlowHistory.Gap.RESTARTED, old, now));
      }
      restored = true;
    } catch (ApiException _) {
      history.missed(FlowHistory.Gap.RESTARTED, FlowHistory.ALL_NETWORKS, now);
    }
  }

  /**
   * The networks in which this host has an endpoint or a lease. A host keeps a block after its last
   * endpoint has gone.
   */
  private static List<String> usedNetworks(EndpointQueries host) {
    return Stream.concat(
            host.allocations().stream().map(LocalEndpoint::networkName),
            host.registry().leasesOf(host.self().id()).stream().map(Lease::networkName))
        .toList();
  }

  private void noteLoss() {
    noteGap(FlowHistory.Gap.SAMPLED);
  }

  private void noteGap(FlowHistory.Gap gap) {
    history.missed(gap, FlowHistory.ALL_NETWORKS, System.currentTimeMillis());
  }

  private synchronized void checkUnsampled() {
    long before = unsampled;
    DropCounters counters = DropCounters.read(enforcer.kernel());
    unsampled = counters.unsampled();
    if (counters.unsampledDns() != unsampledDns && counters.unsampledDns() > 0) {
      noteGap(FlowHistory.Gap.LOOKUPS_SKIPPED);
    }
    unsampledDns = counters.unsampledDns();
    if (unsampled != before && unsampled > 0) { // a rewritten table counts from 0
      history.missed(FlowHistory.Gap.SAMPLED, FlowHistory.ALL_NETWORKS, lastBatchMillis);
    }
  }

  /** This host's flows by workload. */
  WorkloadFlowsView report(FlowQuery query) {
    if (unavailable != null) {
      return WorkloadFlowsView.missing(unavailable);
    }
    if (!core.registry(RegistryView::created)) {
      return WorkloadFlowsView.missing("it has not received the registry yet; try again");
    }
    long now = System.currentTimeMillis();
    List<String> gaps = new ArrayList<>();
    if (query.thorough()) {
      var _ = core.confirm(); // a policy may just have been applied on another host
      if (!drain()) {
        gaps.add("a new container's flows are not recorded yet; try again");
      }
    }
    FlowNames names = names();
    if (query.thorough()) {
      List<LocalEndpoint> endpoints =
          core.endpoints(EndpointQueries::localEndpoints).stream()
              .filter(e ->
                  query.covers(e.networkName())
                      && e.record().gateway() == null
                      && !e.netns().isEmpty())
              .toList();
      int unread =
          OpenConnections.list(endpoints, names, sample -> remember(names, 0, atPort(sample)));
      if (unread > 0) {
        gaps.add("the open connections of " + unread + " endpoints could not be listed");
      }
    }
    checkUnsampled();
    WorkloadFlowsView report = history.report(query, names.policies(), now);
    gaps.addAll(report.gaps());
    return new WorkloadFlowsView(report.flows(), gaps);
  }

  synchronized FlowsView after(long after, boolean deniedOnly, boolean domains) {
    if (unavailable != null) {
      throw new ApiException(ErrorKind.REFUSED, "flows are unavailable: " + unavailable);
    }
    return recent.after(after, deniedOnly, domains);
  }

  @Override
  public void close() {
    stop.run();
    if (restored) {
      restored = false;
      file.save(networks, true);
    }
  }
}
