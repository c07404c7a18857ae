package io.weft.overlay.agent.paths;

import io.weft.gossip.Member;
import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.records.DriverKind;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.security.identity.NodeId;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Gives a local alias to a peer that shares its address with another host, since VXLAN identifies
 * tunnels by address. Without a NAT or distinct ports, a shared address means a reinstalled host,
 * which the planner resolves instead.
 *
 * <p>The oldest host keeps the real address, so a join disturbs no tunnel. An alias derives from
 * the node ID, and the aliased IDs are saved: the next agent inherits tunnels by handle, and may
 * learn of the other claimant late or never (INV-NET-4).
 */
public final class AliasController implements Controller {
  /** The order in which claimants keep the real address, before their age counts. */
  private enum Standing {
    ADMIN,
    INCUMBENT,
    NEWCOMER,
    REPLACED
  }

  private final ClusterContext cluster;
  private final HostContext context;
  private final Directory directory;
  private final Set<NodeId> aliased;
  private Map<NodeId, HostRecord> formerHosts = Map.of();
  private boolean unsaved;

  public AliasController(ClusterContext cluster) {
    this.cluster = cluster;
    context = cluster.context();
    directory = cluster.directory();
    aliased = new TreeSet<>(context.options.aliased());
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.MembersChanged.class, _ -> assign());
  }

  private void assign() {
    if (context.options.driver() == DriverKind.CLEAR) {
      return;
    }
    for (NodeId id : List.copyOf(aliased)) {
      if (directory.host(id) != null && !directory.isAliased(id)) {
        alias(id);
      }
    }
    Set<InetAddress> contested = new LinkedHashSet<>(List.of(context.options.address().ip()));
    contested.addAll(directory.hostIndex().sharedAddresses());
    for (InetAddress address : contested) {
      List<NodeId> hosts = claimants(address);
      if (hosts.size() > 1 && areDistinctMachines(hosts)) {
        protectIncumbentWorker(hosts);
        hosts.stream()
            .filter(id -> !directory.isAliased(id))
            .sorted(Comparator.comparing(this::standing).thenComparingLong(this::joinedMillis))
            .skip(1)
            .toList()
            .forEach(id -> alias(id));
      }
    }
    formerHosts = directory.hosts();
    if (unsaved) {
      aliased.removeIf(this::isGone);
      unsaved = !context.out().saveAliased(List.copyOf(aliased));
    }
  }

  /**
   * A private address is not exclusive, so an admin that arrives behind a NAT must not take it from
   * a worker, whose tunnel would lose its keys. A worker's report of a NAT does not count.
   */
  private void protectIncumbentWorker(List<NodeId> hosts) {
    List<NodeId> peers =
        hosts.stream().filter(id -> !id.equals(context.self) && !directory.isAliased(id)).toList();
    if (peers.stream().anyMatch(id -> standing(id) == Standing.INCUMBENT)) {
      for (NodeId id : peers) {
        if (!isWorker(id) && !hadAddress(id) && seemsBehindNat(id)) {
          alias(id);
        }
      }
    }
  }

  /** A new host sends its host record before it learns of its NAT, so its link counts too. */
  private boolean seemsBehindNat(NodeId id) {
    return cluster.routing().behindNat(id)
        || cluster.links().source(id).filter(ip -> !directory.isAt(id, ip)).isPresent();
  }

  private List<NodeId> claimants(InetAddress address) {
    List<NodeId> hosts = new ArrayList<>(directory.hostIndex().at(address));
    if (address.equals(context.options.address().ip())) {
      hosts.addFirst(context.self);
    }
    return hosts;
  }

  private boolean isGone(NodeId id) {
    return directory.host(id) == null
        && cluster.replica().view().host(id).filter(h -> h.state() == HostState.ACTIVE).isEmpty();
  }

  private boolean areDistinctMachines(List<NodeId> hosts) {
    return hosts.stream().anyMatch(cluster.routing()::behindNat)
        || hosts.stream().anyMatch(this::isWorker)
        || hosts.stream().mapToInt(this::espPort).distinct().count() > 1;
  }

  /**
   * Whether a peer is a worker. A worker's claim to an address does not show that the other
   * claimant is gone.
   */
  private boolean isWorker(NodeId id) {
    return !id.equals(context.self) && directory.endpoints().scope(id).isPresent();
  }

  private Standing standing(NodeId id) {
    if (!isWorker(id)) {
      return Standing.ADMIN;
    }
    if (!cluster.routing().behindNat(id)
        && directory.member(id).filter(Member::present).isEmpty()) {
      return Standing.REPLACED;
    }
    return hadAddress(id) ? Standing.INCUMBENT : Standing.NEWCOMER;
  }

  /** Whether the peer already had its address when aliases were last assigned. */
  private boolean hadAddress(NodeId id) {
    InetAddress address = Objects.requireNonNull(directory.host(id)).vtep();
    HostRecord former = formerHosts.get(id);
    return former != null && former.vtep().equals(address);
  }

  private int espPort(NodeId id) {
    HostRecord host = directory.host(id);
    return host == null ? context.options.espPort() : host.espPort();
  }

  private long joinedMillis(NodeId id) {
    return id.equals(context.self)
        ? Long.MIN_VALUE
        : cluster.replica().view().host(id).map(Host::sinceMillis).orElse(Long.MAX_VALUE);
  }

  private void alias(NodeId id) {
    long bits = id.prefix();
    while (!claimants(address(bits)).isEmpty() || !directory.alias(id, address(bits))) {
      bits++;
    }
    unsaved |= aliased.add(id);
    context.hostsChanged();
  }

  /** Maps the bits to an address in 240.0.0.0/5 (reserved) or 100::/64 (discard-only). */
  private InetAddress address(long bits) {
    ByteBuffer octets =
        context.options.address().ip() instanceof Inet4Address
            ? ByteBuffer.allocate(4).putInt(0xf000_0000 | ((int) bits & 0x07ff_ffff))
            : ByteBuffer.allocate(16).putLong(1L << 56).putLong(bits);
    return PeerAddress.of(octets.array(), 0).ip();
  }
}
