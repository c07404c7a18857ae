package io.weft.node.firewall;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;

/** A snapshot of the rules in nftables and both iptables backends, without Weft's own tables. */
public final class HostFirewall {
  private final Chains chains = new Chains();
  private final List<String> unreadable = new ArrayList<>();

  private HostFirewall() {}

  /** Reads the calling thread's network namespace. */
  public static HostFirewall read() {
    HostFirewall firewall = new HostFirewall();
    FirewallDump dump =
        FirewallDump.read(
            FirewallDump.Format.JSON, (family, name) -> !FirewallDump.isNat(family, name));
    firewall.unreadable.addAll(dump.unreadable());
    dump.tables().forEach(firewall::add);
    return firewall;
  }

  /** The tables that are missing from this snapshot, each with the cause. */
  public List<String> unreadable() {
    return List.copyOf(unreadable);
  }

  /** The rules and chain policies that may drop the packet at the IP hooks. */
  public List<Drop> drops(Packet packet) {
    return chains.drops(
        packet, base -> base.family().equals("inet") || base.family().equals(packet.family()));
  }

  /**
   * The rules and chain policies that may drop the packet at the bridge hooks, where its devices
   * are ports.
   */
  public List<Drop> bridgeDrops(Packet packet) {
    return chains.drops(packet, base -> base.family().equals("bridge"));
  }

  private void add(DumpedTable table) {
    if (!table.isNft()) {
      IptablesRules.read(table, chains);
      return;
    }
    String name = table.family() + " " + table.name();
    try {
      new NftRules(name, chains)
          .read(
              new ObjectMapper().readTree(String.join("", table.lines())), table.savedByIptables());
    } catch (JacksonException e) {
      if (!table.savedByIptables()) {
        unreadable.add("table " + name + ": " + e.getMessage());
      }
    }
  }
}
