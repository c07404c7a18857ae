package io.weft.runtimes.docker.containers;

import io.weft.hostnet.policy.KernelSupport;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.MacAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.dns.DnsService;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LifecycleView;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.MetadataBudget;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.endpoint.Stage;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.SandboxPaths;
import io.weft.vxlan.attach.EndpointInterface;
import io.weft.vxlan.attach.RouteLimit;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes endpoints from Docker's Join to {@link Stage#JOINED}. Docker moves the interface only after
 * Join has returned, before version 28 into a namespace that does not exist yet, and reports
 * neither. So this class watches for both. Thread-safe.
 */
public final class Sandboxes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Sandboxes.class);

  /** The time to watch a joining sandbox before the controller's passes take over. */
  private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final long POLL_MILLIS = 2;

  private final ControlPlane control;
  private final Containers containers;
  private final EngineFollower follower;
  private final SandboxPaths paths;
  private final DnsService dns;
  private final Kernel kernel = LinuxKernel.open();
  private final boolean filtersInside = !KernelSupport.probe().hostSide();
  private final Set<Owner> watched = ConcurrentHashMap.newKeySet();

  public Sandboxes(
      ControlPlane control,
      Containers containers,
      EngineFollower follower,
      SandboxPaths paths,
      DnsService dns) {
    this.paths = paths;
    this.follower = follower;
    this.control = control;
    this.containers = containers;
    this.dns = dns;
  }

  /** The path by which the agent reaches the sandbox with this key. */
  public String pathOf(String key) {
    return paths.of(key);
  }

  /**
   * Handles a Join.
   *
   * @param container empty if the engine does not respond
   * @param storedLimits the bandwidth labels to use until the engine responds
   * @param moved runs once Docker has moved the interface
   */
  public LocalEndpoint join(
      Owner owner,
      String netns,
      Optional<StartingContainer> container,
      Map<String, String> storedLimits,
      Consumer<LocalEndpoint> moved) {
    dns.prepare();
    container.stream()
        .flatMap(found -> containers.linkLocalAddresses(found, owner.slot()).stream())
        .forEach(ip -> AttachmentOptions.requireAllowed(control, owner, ip));
    container.ifPresent(found -> requireFilterable(owner, found));
    LocalEndpoint joined = advance(owner, netns, storedLimits);
    container.ifPresent(found -> follower.joined(found, joined));
    watched.add(owner);
    serveDns(joined);
    Thread.ofPlatform().name("weft-docker-join").daemon().start(() -> watch(joined, moved));
    return joined;
  }

  private void requireFilterable(Owner owner, StartingContainer container) {
    Containers.Description described = containers.cached(owner);
    Optional<String> network =
        control
            .endpoints(local -> local.of(owner))
            .filter(e ->
                described != null
                    && control.policiesOf(e.record()).selects(described.metadata().labels()))
            .flatMap(_ -> containers.unfilterableNetwork(container));
    if (network.isPresent()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "a policy isolates this container, but cannot cover its macvlan or ipvlan network '%s'; take it off that network, or exclude it from the policies"
              .formatted(network.get()));
    }
  }

  /**
   * Handles EndpointOperInfo, which from Docker 28.1 follows each connection to a network and
   * precedes the container's process. Only a container with a policy or a bandwidth limit waits.
   */
  public void connected(Owner owner) {
    EndpointRecord record =
        control.endpoints(local -> local.of(owner)).map(LocalEndpoint::record).orElse(null);
    if (record != null
        && (control.policiesOf(record).selects(record.labels())
            || WeftLabels.bandwidth(
                    record.labels(), control.registry(view -> view.networkById(record.networkId())))
                .isLimited())) {
      control.limitNewLinks();
    }
  }

  private void watch(LocalEndpoint endpoint, Consumer<LocalEndpoint> moved) {
    Owner owner = endpoint.owner();
    try {
      // The resolver comes first: the container's process starts right after the move.
      if (await(owner, () -> serveDns(endpoint) || isMoved(endpoint))
          && await(owner, () -> isMoved(endpoint))) {
        moved.accept(endpoint);
        advance(owner, "");
      }
    } catch (InterruptedException | RuntimeException e) {
      LOG.debug("event=docker-join-deferred endpoint={}", endpoint.record().name(), e);
    } finally {
      watched.remove(owner);
    }
  }

  /** Lowers the MTU of the container's default routes, as soon as Docker has added them. */
  public void limitMtu(LocalEndpoint endpoint, List<IpAddress> nextHops, int mtu) {
    for (IpAddress via : nextHops) {
      MacAddress mac = endpoint.record().mac();
      BooleanSupplier attempt =
          () -> {
            boolean routed =
                SandboxPaths.isNamespace(endpoint.netns())
                    && EndpointInterface.isRouted(Path.of(endpoint.netns()), mac, via.isIpv6());
            if (routed) {
              control.limitRoute(new RouteLimit(endpoint.netns(), mac, via.toInetAddress(), mtu));
            }
            return routed;
          };
      if (!attempt.getAsBoolean()) {
        Thread.ofPlatform().name("weft-docker-mtu").daemon().start(() -> retry(attempt));
      }
    }
  }

  private static void retry(BooleanSupplier attempt) {
    long start = System.nanoTime();
    try {
      for (long waited = 0;
          waited < WATCH_NANOS && !attempt.getAsBoolean();
          waited = System.nanoTime() - start) {
        // The container may have exited, so polling slows down.
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS) + waited / 50);
      }
    } catch (RuntimeException e) {
      LOG.warn("event=docker-mtu-failed cause=\"{}\"", e.getMessage());
    }
  }

  private boolean serveDns(LocalEndpoint endpoint) {
    if (!SandboxPaths.isNamespace(endpoint.netns())) {
      return false;
    }
    if (endpoint.stage().isPublished()) {
      return dns.serveNow(endpoint.netns());
    }
    // Its labels are unknown, so any egress policy of its network may select it.
    if (control.policiesOf(endpoint.record()).coversEgress()) {
      dns.guardUntilServed(endpoint.netns());
    }
    return true;
  }

  private boolean await(Owner owner, BooleanSupplier condition) throws InterruptedException {
    long start = System.nanoTime();
    while (watched.contains(owner) && System.nanoTime() - start < WATCH_NANOS) {
      if (condition.getAsBoolean()) {
        return true;
      }
      Thread.sleep(POLL_MILLIS);
    }
    return false;
  }

  private synchronized boolean isMoved(LocalEndpoint endpoint) {
    return kernel.link(endpoint.ifName()).isEmpty();
  }

  /**
   * Brings the endpoint's stage and metadata up to what is known now.
   *
   * @param netns the sandbox that it joins; empty for the one it has joined, if any
   */
  LocalEndpoint advance(Owner owner, String netns) {
    return advance(owner, netns, Map.of());
  }

  private LocalEndpoint advance(Owner owner, String netns, Map<String, String> storedLimits) {
    try {
      return ControlPlane.await(submit(owner, netns, storedLimits, true));
    } catch (ApiException _) {
      // In a burst of starts, earlier containers may still hold more than their share of the quota.
      try {
        return ControlPlane.await(submit(owner, netns, storedLimits, false));
      } catch (ApiException refusal) {
        isolateIfMisclassified(owner);
        throw refusal;
      }
    }
  }

  /**
   * Closes the port of an endpoint whose record lacks labels that change which policies apply. It
   * keeps its sandbox, so that a later pass can join it again.
   */
  private synchronized void isolateIfMisclassified(Owner owner) {
    Containers.Description described = containers.cached(owner);
    LocalEndpoint endpoint = control.endpoints(local -> local.of(owner)).orElse(null);
    if (described == null || endpoint == null || !endpoint.stage().isPublished()) {
      return;
    }
    Metadata published = Metadata.of(endpoint.record());
    if (!control
        .policiesOf(endpoint.record())
        .treatsAlike(published.labels(), described.metadata().labels())) {
      leave(owner);
      ControlPlane.await(
          control.<LocalEndpoint>step(reply ->
              new EndpointRequest.Join(owner, published, endpoint.netns(), Stage.CREATED, reply)));
    }
  }

  /**
   * Queues an endpoint's join. It reads and queues under the lock, so that a stale join cannot
   * follow a leave.
   */
  private synchronized CompletableFuture<LocalEndpoint> submit(
      Owner owner, String joining, Map<String, String> storedLimits, boolean optionalLabels) {

    LocalEndpoint endpoint =
        control
            .endpoints(local -> local.of(owner))
            .orElseThrow(() ->
                new ApiException(
                    ErrorKind.NOT_FOUND_OR_FALSE,
                    "the endpoint was released; start the container again"));
    // A release, or an agent that could not see dockerd, may have stored an untranslated key.
    String netns = joining.isEmpty() ? paths.of(endpoint.netns()) : joining;
    if (netns.isEmpty()) {
      return CompletableFuture.completedFuture(endpoint);
    }
    EndpointRecord record = endpoint.record();
    NetworkPolicies policies = control.policiesOf(record);
    MetadataBudget.Share share = control.endpoints(LifecycleView::labelBudget);
    Containers.Description described = containers.cached(owner);
    Metadata metadata =
        described == null
            ? withLabels(Metadata.of(record), storedLimits)
            : MetadataBudget.fit(
                record.id(),
                described.metadata(),
                policies,
                control.read(ServiceQueries::labelUses),
                optionalLabels ? share : new MetadataBudget.Share(0));
    Stage stage;
    if (endpoint.stage() == Stage.JOINED || (described == null && !policies.isEmpty())) {
      stage = endpoint.stage(); // without labels any policy might select it
    } else if (isMoved(endpoint)) {
      if (filtersInside && policies.selects(metadata.labels())) {
        // Throws if no filter can be installed, and the port stays closed.
        control.shutPort(new LocalPort(record.id(), record.mac()).withNetns(netns));
      }
      stage = Stage.JOINED;
    } else {
      stage = Stage.JOINING;
    }
    return control.step(reply -> new EndpointRequest.Join(owner, metadata, netns, stage, reply));
  }

  private static Metadata withLabels(Metadata metadata, Map<String, String> added) {
    SortedMap<String, String> labels = new TreeMap<>(metadata.labels());
    labels.putAll(added);
    return new Metadata(metadata.name(), labels, metadata.aliases(), metadata.ports());
  }

  public synchronized void leave(Owner owner) {
    watched.remove(owner);
    ControlPlane.await(control.<Boolean>step(reply -> new EndpointRequest.Leave(owner, reply)));
  }

  @Override
  public synchronized void close() {
    watched.clear();
    kernel.close();
  }
}
