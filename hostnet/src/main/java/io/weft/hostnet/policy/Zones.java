package io.weft.hostnet.policy;

import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableReconciler;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps conntrack entries in their networks' zones, which {@link BaseChains} sets for policy and
 * services alike.
 */
final class Zones {
  private static final Logger LOG = LoggerFactory.getLogger(Zones.class);
  private static final Table HOLD = Table.inet("weft-zone-move");

  /** The bridges that are changing zones. Elements expire, in case the agent dies during a move. */
  private static final NamedSet MOVING = NamedSet.dynamic("bridges", 5_000, Field.IIFNAME);

  private static final int AFTER_CONNTRACK = -195;
  private static final int SYN = 0x02;
  private static final int ACK = 0x10;

  private record Move(
      int vni,
      List<IpPrefix> subnets,
      int from,
      int to,
      Map<ConntrackEntry.Flow, Integer> copiedStates) {
    boolean covers(InetAddress ip) {
      return subnets.stream().anyMatch(subnet -> subnet.contains(IpAddress.of(ip)));
    }
  }

  private final Kernel host;
  private final TableReconciler hold;
  private final Map<InetAddress, CompletableFuture<Void>> purging = new HashMap<>();
  private Layout applied;

  /**
   * Derives the previous agent's zones from the bridges that it left, which works for every
   * release.
   */
  Zones(Kernel host, KernelSupport kernel) {
    this.host = host;
    hold = new TableReconciler(host.nftables(), HOLD);
    List<Layout.Network> found = new ArrayList<>();
    for (LinkState link : host.links()) {
      DeviceNames.vniOfBridge(link.name())
          .ifPresent(
              vni -> found.add(new Layout.Network(vni, true, false, List.of(), addressesOf(link))));
    }
    applied = new Layout(kernel, found, new TreeSet<>(), false, false, List.of(), false, false);
  }

  private List<IpPrefix> addressesOf(LinkState bridge) {
    return host.addresses().stream()
        .filter(own -> own.device().equals(bridge.name()))
        .map(InterfaceAddress::prefix)
        .filter(prefix -> !prefix.address().isLinkLocalAddress())
        .toList();
  }

  /**
   * Runs {@code install}, which puts the layout's rules in force, and returns its result.
   *
   * @param released addresses whose connections the next owner would inherit as replies; cleared
   *     once their deletion is queued
   */
  boolean switchTo(Layout layout, Set<InetAddress> released, BooleanSupplier install) {
    List<Move> moves = moves(layout);
    try {
      moves.forEach(move -> attempt("move", () -> copy(move, false)));
      attempt("move", () -> holdUntracked(moves));
      boolean result = install.getAsBoolean();
      moves.forEach(move -> attempt("move", () -> copy(move, true)));
      if (layout.kernel().hostSide() && !released.isEmpty()) {
        purge(Set.copyOf(released), layout);
      }
      released.clear();
      applied = layout;
      return result;
    } finally {
      attempt("move", hold::remove);
    }
  }

  /**
   * The zone changes that the layout requires. A network changes zone when it gains or loses a
   * gateway, or when another VNI displaces it.
   */
  private List<Move> moves(Layout layout) {
    Map<Integer, Integer> before = applied.zones();
    List<Move> moves = new ArrayList<>();
    layout
        .zones()
        .forEach((vni, to) -> {
          int from = before.getOrDefault(vni, to);
          if (from != to && layout.kernel().hostSide()) {
            // Only zone 0 is shared.
            List<IpPrefix> subnets =
                from != 0 && to != 0
                    ? IpBlock.ANY.stream().map(IpBlock::cidr).toList()
                    : (to == 0 ? layout : applied).gatewayOf(vni);
            moves.add(new Move(vni, subnets, from, to, new HashMap<>()));
          }
        });
    return moves;
  }

  /**
   * Drops untracked packets during a zone change. A connection that opens after the first copy has
   * no entry in the new zone until the second. Its packets would pass untranslated and cause a
   * reset, so they are dropped and retransmitted.
   */
  private void holdUntracked(List<Move> moves) {
    if (moves.isEmpty()) {
      return;
    }
    Ruleset rules = new Ruleset(HOLD);
    String chain = "prerouting";
    rules.chain(chain, TableChange.PREROUTING, AFTER_CONNTRACK);
    rules.rule(chain).notIn(MOVING).accept();
    rules.rule(chain).protocol(Protocols.TCP).has(Field.TCP_FLAGS, SYN | ACK, SYN).accept();
    for (int protocol : List.of(Protocols.TCP, Protocols.UDP)) {
      rules.rule(chain).protocol(protocol).invalid().drop();
      rules
          .rule(chain)
          .protocol(protocol)
          .has(Field.CONNECTION_STATUS, ConntrackEntry.CONFIRMED, 0)
          .drop();
    }
    SetContents bridges = new SetContents();
    moves.forEach(move ->
        bridges.add(
            SetElement.of(MOVING.name(), SetElement.device(DeviceNames.bridge(move.vni())))));
    hold.remove();
    hold.apply(rules, bridges, Map.of());
  }

  /**
   * Copies a network's conntrack entries to its new zone. It skips the host's own connections,
   * which always use zone 0, and ICMP, which recovers with its next request.
   */
  private void copy(Move move, boolean deleteOriginals) {
    List<InetAddress> own = host.addresses().stream().map(a -> a.prefix().address()).toList();
    List<ConntrackEntry> entries =
        find(entry ->
            entry.zone() == move.from()
                && entry.destination().port() != 0
                && entry.addresses().allMatch(ip -> move.covers(ip) && !own.contains(ip)));
    List<ConntrackEntry> changed = new ArrayList<>();
    for (ConntrackEntry entry : entries) {
      if (!Objects.equals(
          move.copiedStates().put(entry.flow(), entry.tcpState()), entry.tcpState())) {
        changed.add(entry);
      }
    }
    host.conntrack().copy(changed, move.to());
    if (deleteOriginals) {
      host.conntrack().delete(entries);
    }
  }

  private void purge(Set<InetAddress> addresses, Layout layout) {
    Set<Integer> zones = new HashSet<>(applied.zones().values());
    zones.addAll(layout.zones().values());
    Predicate<ConntrackEntry> stale =
        entry ->
            zones.contains(entry.zone())
                && (addresses.contains(entry.source().ip())
                    || addresses.contains(entry.destination().ip()));
    CompletableFuture<Void> done = host.conntrack().purge(Conntrack.Filter.ALL, stale);
    addresses.forEach(ip -> purging.put(ip, done));
  }

  /**
   * Waits until the old conntrack entries of each reassigned address are deleted, so that its new
   * owner inherits no connections (INV-POL-1). Purges of unused addresses continue in the
   * background.
   */
  void awaitReused(DesiredPolicy desired) {
    for (InetAddress ip : List.copyOf(purging.keySet())) {
      CompletableFuture<Void> purge = purging.get(ip);
      if (purge != null
          && (purge.isDone()
              || desired.networks().stream().anyMatch(n -> n.addresses().containsKey(ip)))) {
        attempt("cleanup", purge::join);
        purging.values().removeIf(purge::equals);
      }
    }
  }

  private List<ConntrackEntry> find(Predicate<ConntrackEntry> wanted) {
    return host.conntrack().dump(Conntrack.Filter.ALL).filter(wanted).toList();
  }

  /**
   * Runs a conntrack operation and tolerates its failure. The table may be too large to dump, which
   * must not block policy.
   */
  private static void attempt(String purpose, Runnable step) {
    try {
      step.run();
    } catch (NetlinkException | LibcException | CompletionException e) {
      LOG.warn("event=conntrack-{}-failed cause=\"{}\"", purpose, e.getMessage());
    }
  }
}
