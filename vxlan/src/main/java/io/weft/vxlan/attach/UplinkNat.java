package io.weft.vxlan.attach;

import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableListing;
import io.weft.linux.nftables.TableReconciler;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.kernel.Kernel;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;

/**
 * Translates between a container's Weft addresses and those hidden on its uplink, in its own
 * namespace. The host therefore sees the same packets as from any container on Docker's bridge.
 *
 * @param uplink the interface index
 * @param own the visible address for each hidden one
 */
record UplinkNat(int uplink, Map<InetAddress, InetAddress> own) {
  static final UplinkNat NONE = new UplinkNat(0, Map.of());

  private static final Table PERSISTENT = Table.inet("weft-uplink");

  /** A copy that {@code nft flush ruleset} skips, but that ends with the agent. */
  private static final Table OWNED = Table.inet("weft-uplink-owned");

  private static final String IN = "in";
  private static final String OUT = "out";
  private static final String UNTRANSLATED = "untranslated";

  /** Installs the rules, and with {@code guarded} their owned copy. */
  void apply(Kernel inside, boolean guarded) {
    boolean replaced = apply(inside, PERSISTENT);
    if (guarded) {
      var _ = apply(inside, OWNED);
    }
    if (replaced && !own.isEmpty()) {
      // A busy UDP flow never expires, so it would keep the previous translation.
      var udp = new Conntrack.Filter(PortRange.Protocol.UDP.number(), 0, 0, 0);
      inside.conntrack().delete(inside.conntrack().dump(udp).filter(this::isStale).toList());
    }
  }

  /** Returns whether the table had other rules. */
  private boolean apply(Kernel inside, Table table) {
    Ruleset rules = new Ruleset(table);
    own.forEach((hidden, visible) -> fill(rules, hidden, visible));
    Optional<TableListing> found = inside.nftables().list(table);
    if (found.equals(Optional.of(rules.listing()))) {
      return false;
    }
    var _ = new TableReconciler(inside.nftables(), table, table.equals(OWNED)).apply(rules);
    return found.isPresent();
  }

  private void fill(Ruleset rules, InetAddress hidden, InetAddress visible) {
    IpPrefix source = IpPrefix.host(visible);
    rules.natChain(IN, TableChange.PREROUTING, KernelIds.CHAIN_UPLINK_DNAT);
    rules.natChain(OUT, TableChange.POSTROUTING, KernelIds.CHAIN_UPLINK_SNAT);
    rules.chain(UNTRANSLATED, TableChange.POSTROUTING, KernelIds.CHAIN_UPLINK_SNAT);
    // Installed rules are compared by their comments.
    String label =
        "%s on %d is %s".formatted(hidden.getHostAddress(), uplink, visible.getHostAddress());
    rules.rule(IN).comment(label).inBy(uplink).to(hidden).nat().to(visible);
    rules.rule(OUT).outBy(uplink).from(source).nat().from(hidden);
    // A socket that is bound to a VPN's address must not gain a way past the VPN.
    rules.rule(OUT).outBy(uplink).family(source.isIpv6()).fromHost().accept();
    // Nested containers. Their own masquerading would choose the visible address.
    rules.rule(OUT).outBy(uplink).family(source.isIpv6()).nat().from(hidden);
    rules.rule(UNTRANSLATED).outBy(uplink).from(source).invalid().drop();
  }

  private boolean isStale(ConntrackEntry entry) {
    InetAddress from = entry.translatedSource().ip();
    InetAddress to = entry.translatedDestination().ip();
    return (own.containsValue(entry.source().ip()) && isFormer(from))
        || (own.containsKey(entry.destination().ip()) && isFormer(to));
  }

  private boolean isFormer(InetAddress address) {
    return !own.containsKey(address) && !own.containsValue(address);
  }
}
