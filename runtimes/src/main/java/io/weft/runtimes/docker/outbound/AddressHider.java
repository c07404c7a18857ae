package io.weft.runtimes.docker.outbound;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netlink.NetlinkException;
import io.weft.node.api.ApiException;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.registry.NetworkKind;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.containers.Containers;
import io.weft.runtimes.docker.containers.Sandboxes;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.vxlan.attach.Uplink;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinuxKernel;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to hide a container's address on {@code docker_gwbridge}; {@link Uplink} does it.
 * Docker reports nothing about that interface, so this follows the driver's calls and the engine's
 * events. It writes from the calling thread, because before Docker 28 it races the container's
 * process. Thread-safe.
 */
public final class AddressHider implements AutoCloseable {
  private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(500);
  private static final long AUDIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Bounds the idle cost on a host with many containers. */
  private static final int AUDITS_PER_PASS = 32;

  private final ControlPlane control;
  private final Containers containers;
  private final BooleanSupplier engineReady;
  private final LinuxKernel host = LinuxKernel.open();

  /** The namespaces that have an endpoint of a {@code hidden} network, by path. */
  private final Map<String, Sandbox> sandboxes = new ConcurrentHashMap<>();

  /** The containers whose networks have changed since the last pass. */
  private final Set<String> reconnected = ConcurrentHashMap.newKeySet();

  private long auditedNanos = System.nanoTime();

  public AddressHider(ControlPlane control, Containers containers, BooleanSupplier engineReady) {
    this.control = control;
    this.containers = containers;
    this.engineReady = engineReady;
  }

  /**
   * Handles EndpointOperInfo, which follows each change of a container's networks. From Docker 28
   * the first call also precedes the process. Older engines have no namespace yet.
   */
  public void connected(Owner owner) {
    LocalEndpoint endpoint = control.endpoints(local -> local.of(owner)).orElse(null);
    if (endpoint == null
        || endpoint.netns().isEmpty()
        || !(hides(endpoint) || sandboxes.containsKey(endpoint.netns()))) {
      return;
    }
    Sandbox sandbox = sandboxes.computeIfAbsent(endpoint.netns(), Sandbox::new);
    if (Sandboxes.isNamespace(sandbox.netns)) {
      var _ = sandbox.reconcileCurrent();
    } else {
      sandbox.startWatching();
    }
  }

  /** Handles Leave, while the interface is still there: routes would go with their source. */
  public void left(String netns) {
    Sandbox sandbox = sandboxes.get(netns);
    if (sandbox != null) {
      sandbox.left();
    }
  }

  /**
   * Shows the addresses until the engine's API is up. An engine activates its plugins before it
   * restores live containers, and finds their interfaces only by address.
   */
  public void engineStarting() {
    if (!engineReady.getAsBoolean()) {
      byNamespace()
          .keySet()
          .forEach(path -> sandboxes.computeIfAbsent(path, Sandbox::new).reveal());
    }
  }

  /**
   * Takes a line of the engine's event stream. A disconnect can bring a new uplink, and before
   * Docker 28 a container's sysctls can be written after its address was hidden.
   */
  public void observe(String line) throws IOException {
    JsonNode event = Engine.JSON.readTree(line);
    switch (event.path("Action").asText()) {
      case "connect", "disconnect" ->
          reconnected.add(event.at("/Actor/Attributes/container").asText());
      case "start" -> reconnected.add(event.at("/Actor/ID").asText());
      default -> {}
    }
  }

  /** Rechecks all containers in the next pass, since events were missed. */
  public void resync() {
    sandboxes.values().forEach(sandbox -> sandbox.dirty = true);
  }

  /** Runs one pass, on the controller's thread. */
  public void reconcile() {
    Set<String> changed = Set.copyOf(reconnected);
    reconnected.removeAll(changed);
    List<Sandbox> known = List.copyOf(sandboxes.values());
    Map<String, List<LocalEndpoint>> wanted = byNamespace();
    known.stream().filter(s -> !wanted.containsKey(s.netns)).forEach(Sandbox::left);
    if (System.nanoTime() - auditedNanos >= AUDIT_NANOS) {
      auditedNanos = System.nanoTime();
      known.stream()
          .map(sandbox -> Map.entry(sandbox, sandbox.checkedNanos - auditedNanos))
          .sorted(Map.Entry.comparingByValue())
          .limit(AUDITS_PER_PASS)
          .forEach(oldest -> oldest.getKey().dirty = true);
    }
    wanted.forEach(
        (path, endpoints) -> {
          Sandbox sandbox = sandboxes.computeIfAbsent(path, Sandbox::new);
          if (sandbox.dirty
              || endpoints.stream()
                  .flatMap(e -> containers.cachedId(e.owner()).stream())
                  .anyMatch(changed::contains)) {
            var _ = sandbox.reconcileCurrent();
          }
        });
  }

  public void problems(Consumer<Problem> report) {
    sandboxes.values().stream()
        .flatMap(sandbox -> Optional.ofNullable(sandbox.failure).stream())
        .min(Comparator.naturalOrder())
        .ifPresent(
            failure ->
                report.accept(
                    Problem.warn(
                        "docker-address-visible",
                        "cannot hide the docker_gwbridge address of container " + failure,
                        "remove the cause, or run 'weft network update NAME --docker-interfaces two'; then restart the container")));
  }

  /** The endpoints that want the address hidden, by namespace. */
  private Map<String, List<LocalEndpoint>> byNamespace() {
    return control.ownedBy(Owner.Kind.DOCKER).stream()
        .filter(endpoint -> hides(endpoint) && !endpoint.netns().isEmpty())
        .collect(Collectors.groupingBy(LocalEndpoint::netns));
  }

  /** A namespace's endpoints, except on internal networks, which do not use the uplink. */
  private List<LocalEndpoint> members(String netns) {
    return control.ownedBy(Owner.Kind.DOCKER).stream()
        .filter(endpoint -> endpoint.netns().equals(netns))
        .filter(endpoint -> hides(endpoint) || !isInternal(endpoint))
        .toList();
  }

  private boolean isInternal(LocalEndpoint endpoint) {
    return control
        .registry(view -> view.networkById(endpoint.record().networkId()))
        .filter(network -> network.kind() == NetworkKind.INTERNAL)
        .isPresent();
  }

  private static boolean hides(LocalEndpoint endpoint) {
    return endpoint.options().hidesUplink();
  }

  @Override
  public void close() {
    sandboxes.values().forEach(Sandbox::forget);
    synchronized (host) {
      host.close();
    }
  }

  private final class Sandbox {
    final String netns;
    volatile boolean dirty = true;
    volatile long checkedNanos = System.nanoTime();
    volatile @Nullable String failure;
    private @Nullable Boolean netAdmin;
    private boolean watching;

    /** Stays open for a container with NET_ADMIN, to protect its rules. */
    private @Nullable Kernel inside;

    Sandbox(String netns) {
      this.netns = netns;
    }

    synchronized void startWatching() {
      if (!watching) {
        watching = true;
        Thread.ofPlatform().name("weft-docker-uplink").daemon().start(this::watch);
      }
    }

    private void watch() {
      long start = System.nanoTime();
      try {
        for (long waited = 0;
            waited < WATCH_NANOS && sandboxes.containsValue(this);
            waited = System.nanoTime() - start) {
          if (Sandboxes.isNamespace(netns) && reconcileCurrent()) {
            return;
          }
          // A container that is also on a bridge never gets an uplink, so polling slows down.
          LockSupport.parkNanos(POLL_NANOS + waited / 500);
        }
      } catch (ApiException _) {
        // The agent is stopping.
      }
    }

    synchronized void left() {
      List<LocalEndpoint> members = members(netns);
      var _ = reconcile(members);
      if (members.stream().noneMatch(AddressHider::hides)) {
        forget();
      }
    }

    synchronized boolean reconcileCurrent() {
      return reconcile(members(netns));
    }

    /** Returns false while the uplink or the Weft interface is missing. */
    private boolean reconcile(List<LocalEndpoint> members) {
      if (!Sandboxes.isNamespace(netns)) {
        return false;
      }
      dirty = false;
      checkedNanos = System.nanoTime();
      try {
        Uplink uplink = find().orElse(null);
        failure = null;
        if (uplink == null) {
          return false;
        }
        // A network that says "two" keeps its meaning for all of its containers.
        if (members.isEmpty() || !members.stream().allMatch(AddressHider::hides)) {
          uplink.restore();
          return true;
        }
        List<InetAddress> ips = members.stream().flatMap(e -> e.record().ips().stream()).toList();
        return uplink.hide(ips, hasNetAdmin(members.getFirst()));
      } catch (KernelException | LibcException | NetlinkException | MissingCapabilityException e) {
        if (!members.isEmpty()) {
          failure = members.getFirst().record().name() + ": " + e.getMessage();
        }
        dirty = true;
        return true;
      } finally {
        if (!Boolean.TRUE.equals(netAdmin)) {
          release();
        }
      }
    }

    synchronized void reveal() {
      dirty = true;
      try {
        if (Sandboxes.isNamespace(netns)) {
          find().ifPresent(Uplink::reveal);
        }
      } catch (KernelException | LibcException | NetlinkException | MissingCapabilityException _) {
        // The engine must boot anyway. The next pass reports a lasting failure.
      }
    }

    private Optional<Uplink> find() {
      synchronized (host) {
        if (inside == null) {
          inside = host.enter(netns);
        }
        return Uplink.find(host, inside);
      }
    }

    private boolean hasNetAdmin(LocalEndpoint endpoint) {
      if (netAdmin == null) {
        netAdmin = containers.hasNetAdmin(endpoint).orElse(null);
        dirty = netAdmin == null;
      }
      return Boolean.TRUE.equals(netAdmin);
    }

    synchronized void forget() {
      sandboxes.remove(netns, this);
      release();
    }

    /** Closing can wait for an RCU grace period, which must not delay the container. */
    private void release() {
      if (inside != null) {
        Thread.ofPlatform().name("weft-docker-uplink-close").daemon().start(inside::close);
        inside = null;
      }
    }
  }
}
