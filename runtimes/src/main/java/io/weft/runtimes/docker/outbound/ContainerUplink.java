package io.weft.runtimes.docker.outbound;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Stage;
import io.weft.runtimes.docker.containers.Containers;
import io.weft.runtimes.docker.containers.NetworkAccess;
import io.weft.runtimes.docker.engine.SandboxPaths;
import io.weft.vxlan.attach.Uplink;
import io.weft.vxlan.kernel.DefaultRouteWatch;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinuxKernel;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps one container's {@link Uplink} in line with its networks. Thread-safe. */
final class ContainerUplink {
  private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final int WAIT_MILLIS = 500;

  private final String netns;
  private final Supplier<List<LocalEndpoint>> endpoints;
  private final Containers containers;

  private volatile boolean dirty = true;
  private volatile boolean watching;
  private volatile long checkedNanos = System.nanoTime();
  private volatile @Nullable String failure;
  private List<LocalEndpoint> members = List.of();
  private NetworkAccess access = NetworkAccess.ORDINARY;
  private boolean accessKnown;
  private boolean closed;

  /** Stays open for a container with NET_ADMIN, to protect its rules. */
  private @Nullable Kernel inside;

  /** {@code endpoints} reads the endpoints whose networks use the uplink. */
  ContainerUplink(String netns, Supplier<List<LocalEndpoint>> endpoints, Containers containers) {
    this.netns = netns;
    this.endpoints = endpoints;
    this.containers = containers;
  }

  boolean isDirty() {
    return dirty;
  }

  void markDirty() {
    dirty = true;
  }

  long checkedNanos() {
    return checkedNanos;
  }

  /** The container's name, and why its address is not hidden. */
  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  /** Hides or restores the address, and returns whether any network still wants it hidden. */
  synchronized boolean reconcile() {
    dirty = false;
    checkedNanos = System.nanoTime();
    members = endpoints.get();
    readAccess();
    var _ = apply();
    return members.stream().anyMatch(endpoint -> endpoint.options().hidesUplink());
  }

  /**
   * Hides the address as soon as Docker has added the default route. Before Docker 28.1 the process
   * starts some milliseconds later, so all that can be done earlier is.
   */
  synchronized void hideOnceRouted() {
    members = endpoints.get();
    if (!watching) {
      watching = true;
      Uplink.warmUp();
      Thread.ofPlatform().name("weft-docker-uplink").daemon().start(this::watch);
    }
  }

  private void watch() {
    long deadline = System.nanoTime() + WATCH_NANOS;
    try {
      readAccess();
      while (watching && System.nanoTime() - deadline < 0 && !SandboxPaths.isNamespace(netns)) {
        LockSupport.parkNanos(POLL_NANOS);
      }
      try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(netns));
          DefaultRouteWatch routes = namespace.visit(DefaultRouteWatch::new)) {
        readAccess(); // a booting engine's container is known only by its namespace
        // A container that is also on a bridge never gets an uplink.
        for (boolean done = apply(); !done && watching && System.nanoTime() - deadline < 0; ) {
          done = routes.await(WAIT_MILLIS) && apply();
        }
      }
    } catch (LibcException | MissingCapabilityException _) {
      // The container did not start, or the next pass reports the cause.
    } finally {
      watching = false;
      dirty = true;
    }
  }

  private synchronized void readAccess() {
    if (!accessKnown && !members.isEmpty()) {
      Optional<NetworkAccess> found = containers.accessOf(members.getFirst());
      accessKnown = found.isPresent();
      access = found.orElse(access);
    }
  }

  /** Returns false while the container has no uplink. */
  private synchronized boolean apply() {
    if (access.ownStack()) {
      return true;
    }
    // A network that says "two" keeps its meaning for all of its containers.
    if (members.isEmpty() || !members.stream().allMatch(e -> e.options().hidesUplink())) {
      return change(Uplink::restore);
    }
    List<InetAddress> ips = members.stream().flatMap(e -> e.record().ips().stream()).toList();
    return change(uplink -> uplink.hide(ips, access.netAdmin()));
  }

  /** Shows the address until the next {@link #reconcile}. */
  synchronized void reveal() {
    var _ = change(Uplink::reveal);
    dirty = true;
  }

  private boolean change(Consumer<Uplink> action) {
    if (!SandboxPaths.isNamespace(netns)) {
      failure =
          members.stream()
              .filter(endpoint -> endpoint.stage() == Stage.JOINED)
              .map(endpoint -> endpoint.record().name() + ": the agent does not see " + netns)
              .findFirst()
              .orElse(null);
      return false;
    }
    try (LinuxKernel host = LinuxKernel.open();
        NetworkNamespace namespace = NetworkNamespace.open(Path.of(netns))) {
      Kernel kernel = inside == null ? host.enter(netns) : inside;
      inside = kernel;
      // From outside, each sysctl and each new socket would start a thread.
      boolean done =
          namespace.visit(
              () -> {
                Optional<Uplink> uplink = Uplink.find(host, kernel);
                uplink.ifPresent(action);
                return uplink.isPresent();
              });
      failure = null;
      return done;
    } catch (KernelException | LibcException | NetlinkException | MissingCapabilityException e) {
      // A stopping container takes its namespace with it.
      if (!members.isEmpty() && SandboxPaths.isNamespace(netns)) {
        failure = members.getFirst().record().name() + ": " + e.getMessage();
      }
      dirty = true;
      return false;
    } finally {
      if (closed || !access.netAdmin()) {
        release();
      }
    }
  }

  /** Leaves the namespace as it is. */
  synchronized void close() {
    watching = false;
    closed = true;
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
