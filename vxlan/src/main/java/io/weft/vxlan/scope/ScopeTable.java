package io.weft.vxlan.scope;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.nftables.Nftables;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableCounters;
import io.weft.linux.nftables.TableReconciler;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.FrameScope;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@code kernel} driver's check of workers' frames. The table exists only while a peer is a
 * worker, and outlives the agent. It marks the frames that pass, and a worker's IPsec policy
 * requires that mark, so losing the table fails closed.
 */
public final class ScopeTable {
  public static final Table TABLE = Table.inet("weft-scopes");
  public static final String OUT_OF_SCOPE = "out_of_scope";

  private final Nftables nftables;
  private final TableReconciler table;
  private final int addressBytes;
  private final int vxlanPort;
  private final SetContents contents = new SetContents();
  private @Nullable Map<InetAddress, FrameScope> inherited;
  private Map<InetAddress, FrameScope> scopes = Map.of();

  public ScopeTable(Nftables nftables, InetAddress local, int vxlanPort) {
    this.nftables = nftables;
    this.vxlanPort = vxlanPort;
    table = new TableReconciler(nftables, TABLE);
    addressBytes = local.getAddress().length;
  }

  /** The peers that the last {@link #apply} had to restrict, even if it threw. */
  public Map<InetAddress, FrameScope> workers() {
    return scopes;
  }

  /** Updates the table, and returns whether it repaired another program's change. */
  public boolean apply(DesiredState desired) {
    Map<InetAddress, FrameScope> before = scopes;
    scopes = plan(desired);
    difference(scopes, before).forEach(contents::add);
    difference(before, scopes).forEach(contents::remove);
    Ruleset rules = new Ruleset(TABLE);
    if (!scopes.isEmpty()) {
      new ScopeRules(rules, addressBytes > Integer.BYTES, contents.names(ScopeRules.PREFIXES))
          .write(vxlanPort);
    }
    return table.apply(rules, contents, contents.takeChanges());
  }

  private Map<InetAddress, FrameScope> plan(DesiredState desired) {
    if (inherited == null) {
      inherited = read();
    }
    inherited.keySet().removeIf(desired::isSettled);
    Map<InetAddress, FrameScope> planned = new HashMap<>(inherited);
    for (DesiredTunnel tunnel : desired.tunnels()) {
      FrameScope scope = FrameScope.inherit(inherited.get(tunnel.peer()), tunnel.scope());
      // A peer chooses its address, and one of the other family would fail the whole transaction.
      if (scope != null && tunnel.peer().getAddress().length == addressBytes) {
        planned.put(tunnel.peer(), scope.withProbesOf(tunnel));
      }
    }
    return planned;
  }

  private static Stream<SetElement> difference(
      Map<InetAddress, FrameScope> these, Map<InetAddress, FrameScope> others) {
    return these.entrySet().stream()
        .filter(entry -> !entry.getValue().equals(others.get(entry.getKey())))
        .flatMap(entry -> elements(entry.getKey().getAddress(), entry.getValue()).stream());
  }

  private static List<SetElement> elements(byte[] peer, FrameScope scope) {
    List<SetElement> all = new ArrayList<>(List.of(SetElement.of(ScopeRules.WORKERS, peer)));
    for (var network : scope.networks().entrySet()) {
      byte[] vni = ByteBuffer.allocate(Integer.BYTES).putInt(network.getKey() << 8).array();
      List<IpPrefix> prefixes = new ArrayList<>(network.getValue().prefixes());
      for (MacAddress mac : network.getValue().macs()) {
        all.add(SetElement.of(ScopeRules.MACS, peer, vni, mac.octets()));
        prefixes.add(IpPrefix.host(mac.linkLocal()));
      }
      prefixes.forEach(
          p -> all.add(SetElement.of(ScopeRules.setOf(p), peer, vni, p.base().toBytes())));
    }
    return all;
  }

  /** The scopes that the previous agent left. */
  private Map<InetAddress, FrameScope> read() {
    Map<InetAddress, FrameScope> found = new HashMap<>();
    try {
      nftables.elements(TABLE, set -> !set.equals(ScopeRules.WORKERS)).stream()
          .collect(
              Collectors.groupingBy(
                  (SetElement e) -> IpAddress.ofBytes(Arrays.copyOf(e.bytes(), addressBytes))))
          .forEach((peer, own) -> found.put(peer.toInetAddress(), parse(own)));
    } catch (LibcException
        | NetlinkException
        | IllegalArgumentException
        | IndexOutOfBoundsException _) {
      found.clear(); // no nf_tables, or another underlay family; the IPsec policies stay closed
    }
    return found;
  }

  private FrameScope parse(List<SetElement> elements) {
    SortedMap<Integer, FrameScope.Sources> networks = new TreeMap<>();
    elements.stream()
        .collect(Collectors.groupingBy(e -> ByteBuffer.wrap(e.bytes()).getInt(addressBytes) >>> 8))
        .forEach((vni, own) -> networks.put(vni, parseSources(own)));
    return new FrameScope(networks);
  }

  private FrameScope.Sources parseSources(List<SetElement> elements) {
    List<MacAddress> macs = new ArrayList<>();
    List<IpPrefix> prefixes = new ArrayList<>();
    for (SetElement element : elements) {
      byte[] key = element.bytes();
      byte[] value = Arrays.copyOfRange(key, addressBytes + Integer.BYTES, key.length);
      if (element.set().equals(ScopeRules.MACS)) {
        macs.add(MacAddress.of(Arrays.copyOf(value, MacAddress.BYTES)));
      } else {
        prefixes.add(new IpPrefix(IpAddress.ofBytes(value), ScopeRules.lengthOf(element.set())));
      }
    }
    return new FrameScope.Sources(macs, prefixes);
  }

  /** The frames dropped in the calling thread's network namespace. */
  public static long dropped() {
    try {
      return TableCounters.read(TABLE.name()).getOrDefault(OUT_OF_SCOPE, 0L);
    } catch (LibcException | NetlinkException _) {
      return 0;
    }
  }
}
