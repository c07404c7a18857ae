package io.weft.vxlan.path;

import io.weft.vxlan.desired.DesiredForwarding;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.RelayEntry;
import io.weft.vxlan.desired.TunnelPath;
import io.weft.vxlan.desired.TunnelPath.Hop;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.PathRoutes;
import io.weft.vxlan.relay.RelayTable;
import io.weft.vxlan.relay.SidebandMessage;
import io.weft.vxlan.roaming.SourceMonitor;
import io.weft.vxlan.xfrm.Mapping;
import io.weft.vxlan.xfrm.SaState;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends the kernel's tunnels to their next hops, and relays for other hosts. Works in the calling
 * thread's network namespace. Only {@link #inject} and {@link #dropped} are thread-safe.
 */
public final class KernelPaths implements AutoCloseable {
  private final InetSocketAddress esp;
  private final Consumer<SidebandMessage> agent;
  private final PathRoutes routes;
  private final LongAdder dropped = new LongAdder();
  private final PathTable table;
  private RelayTable relays = RelayTable.EMPTY;
  private final SourceMonitor monitor = new SourceMonitor();
  private Map<InetAddress, Hop> hops = new HashMap<>();
  private Map<InetAddress, InetSocketAddress> roamed = Map.of();
  private volatile @Nullable SidePort side;

  /** Adopts the paths of the previous agent (INV-NET-4). */
  public KernelPaths(
      Kernel kernel, InetSocketAddress esp, int vxlanPort, Consumer<SidebandMessage> agent) {
    this.esp = esp;
    this.agent = agent;
    table = new PathTable(kernel.nftables(), esp, vxlanPort);
    routes = new PathRoutes(kernel, esp.getAddress(), vxlanPort);
    for (var path : table.inherited().entrySet()) {
      switch (path.getValue()) {
        case Hop hop -> hops.put(path.getKey(), hop);
        case TunnelPath.Home home ->
            monitor.resume(
                path.getKey(), Objects.requireNonNull(home.roamedTo()), System.nanoTime());
      }
    }
  }

  /**
   * Applies a state before its keys are installed, and returns what it repaired.
   *
   * @param installed the kernel's SAs, which include those of the previous agent
   * @param mappings the relevant ones since the last call
   * @param underlay the index of the underlay device
   */
  public List<String> apply(
      DesiredState desired, List<SaState> installed, List<Mapping> mappings, int underlay) {
    TunnelSpis spis = new TunnelSpis(desired, installed);
    hops = nextHops(desired, spis);
    DesiredForwarding forwarding = desired.forwarding();
    observe(installed, mappings);
    roamed = nextRoamed(desired);
    if (hops.isEmpty()
        && spis.inbound().isEmpty()
        && roamed.isEmpty()
        && !isWatching()
        && !forwarding.pathProbes()
        && forwarding.relays().isEmpty()) {
      remove();
      return List.of();
    }
    SidePort port = side == null ? SidePort.open(esp, agent, dropped) : side;
    side = port;
    relays = relays.next(withOwnLinks(forwarding, spis), spis::isInbound);
    port.relay(relays);
    List<Integer> relayed = new RelayTable(forwarding, spis::isInbound).spis();
    Map<InetAddress, Set<Integer>> watched = new HashMap<>(spis.inbound());
    watched.keySet().retainAll(monitor.watched());
    var contents = new PathTable.Contents(port.port(), hops, roamed, watched, relayed);
    boolean modified = table.apply(contents, spis.inbound());
    routes.apply(hops.keySet(), underlay);
    return modified
        ? List.of("the table " + PathTable.NAME + " was modified or deleted")
        : List.of();
  }

  /**
   * Samples the peers' source addresses. The peers come from the installed SAs, since those of the
   * previous agent are in no plan.
   */
  private void observe(List<SaState> installed, List<Mapping> mappings) {
    if (mappings.isEmpty() && !isWatching()) {
      return;
    }
    InetAddress local = esp.getAddress();
    Set<InetAddress> peers =
        installed.stream()
            .filter(sa -> sa.destination().equals(local))
            .map(SaState::source)
            .filter(peer -> !hops.containsKey(peer))
            .collect(Collectors.toSet());
    Map<InetAddress, InetSocketAddress> before = sources();
    monitor.sample(peers, table.homePackets(), mappings, System.nanoTime());
    if (!sources().equals(before)) {
      agent.accept(new SidebandMessage.Sources(sources()));
    }
  }

  /** Whether a mapping could be a roaming peer's, and not from a detour or a TLS link. */
  public boolean isRelevant(Mapping mapping) {
    InetAddress from = mapping.from().getAddress();
    return !hops.containsKey(mapping.peer())
        && !from.equals(esp.getAddress())
        && !from.equals(mapping.peer());
  }

  /**
   * Computes the destination of each roamed peer. The plan has no path for an inherited outbound
   * SA, so that one follows the observed source.
   */
  private Map<InetAddress, InetSocketAddress> nextRoamed(DesiredState desired) {
    Map<InetAddress, InetSocketAddress> next = sources();
    for (DesiredTunnel tunnel : desired.tunnels()) {
      if (tunnel.outbound() != null && tunnel.path() instanceof TunnelPath.Home home) {
        next.compute(tunnel.peer(), (_, _) -> home.roamedTo());
      }
    }
    return next;
  }

  /**
   * Computes the next hop of each peer on a detour. An inherited outbound SA stays on its path,
   * since only those relays know its SPI.
   */
  private Map<InetAddress, Hop> nextHops(DesiredState desired, TunnelSpis spis) {
    Map<InetAddress, Hop> next = new HashMap<>(hops);
    next.keySet().removeIf(peer -> spis.outbound(peer).isEmpty());
    for (DesiredTunnel tunnel : desired.tunnels()) {
      if (tunnel.outbound() != null) {
        next.compute(tunnel.peer(), (_, _) -> tunnel.path() instanceof Hop hop ? hop : null);
      }
    }
    return next;
  }

  /**
   * Adds relay entries for this host's own tunnels over TLS links, whose packets reach the side
   * port as relayed ones do.
   */
  private DesiredForwarding withOwnLinks(DesiredForwarding forwarding, TunnelSpis spis) {
    List<RelayEntry> entries = new ArrayList<>();
    hops.forEach((peer, hop) -> {
      if (hop instanceof TunnelPath.Link) {
        spis.outbound(peer)
            .forEach(spi -> entries.add(new RelayEntry(new TunnelPath.Udp(esp), spi, hop)));
      }
    });
    entries.addAll(forwarding.relays());
    return new DesiredForwarding(forwarding.pathProbes(), forwarding.onDemand(), entries);
  }

  /** Whether some peer's source must be sampled about once a second. */
  public boolean isWatching() {
    return !monitor.watched().isEmpty();
  }

  public Map<InetAddress, InetSocketAddress> sources() {
    return monitor.sources();
  }

  public @Nullable InetSocketAddress roamedTo(InetAddress peer) {
    return roamed.get(peer);
  }

  /** Sends a probe, or delivers packets from a TLS link. */
  public void inject(SidebandMessage message) {
    SidePort open = side;
    if (open != null) {
      open.inject(message);
    }
  }

  /** The packets that came from the wrong hop or could not be sent. */
  public long dropped() {
    return dropped.sum();
  }

  /** Removes the table and the routing rules, including those of a previous agent. */
  public void remove() {
    routes.remove();
    table.remove();
    close();
  }

  /** Stops relaying. This host's own tunnels keep their UDP hops (INV-NET-4). */
  @Override
  public void close() {
    SidePort open = side;
    side = null;
    if (open != null) {
      open.close();
    }
  }
}
