package io.weft.node.firewall;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.nftables.Table;
import io.weft.vxlan.driver.FirewallProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A snapshot of the rules in nftables and both iptables backends, without Weft's own tables. */
public final class HostFirewall {
  private static final Map<Integer, String> FAMILIES =
      Map.of(1, "inet", 2, "ip", 7, "bridge", 10, "ip6");
  private static final Set<String> IPTABLES = Set.of("filter", "mangle", "raw", "security");

  private final Chains chains = new Chains();
  private final List<String> unreadable = new ArrayList<>();

  private HostFirewall() {}

  /** Reads the calling thread's network namespace. */
  public static HostFirewall read() {
    HostFirewall firewall = new HostFirewall();
    firewall.readLegacy("ip");
    firewall.readLegacy("ip6");
    try {
      Table.all().forEach(firewall::readTable);
    } catch (LibcException | NetlinkException e) {
      firewall.unreadable.add("nftables: " + e.getMessage());
    }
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

  private void readLegacy(String family) {
    Path names = Path.of("/proc/thread-self/net", family + "_tables_names");
    String program = family + "tables-legacy";
    try {
      if (Files.exists(names) && !Files.readAllLines(names).isEmpty()) {
        IptablesRules.read(program, family, run(program + "-save"), chains);
      }
    } catch (IOException e) {
      unreadable.add(program + ": " + e.getMessage());
    }
  }

  private void readTable(Table table) {
    String family = FAMILIES.get(table.family());
    String name = table.name();
    if (family == null || name.startsWith("weft-")) {
      return;
    }
    if (name.equals("nat") && !family.equals("inet")) { // of iptables or ebtables, and can be huge
      return;
    }
    boolean saved =
        family.startsWith("ip") && IPTABLES.contains(name) && readIptables(family, name);
    try {
      if (!name.matches("[\\w./][\\w./-]*")) { // nft would parse it as commands
        throw new IOException("its name has special characters");
      }
      String json = String.join("", run("nft", "--json", "list", "table", family, name));
      new NftRules(family + " " + name, chains).read(new ObjectMapper().readTree(json), saved);
    } catch (IOException e) {
      if (!saved) {
        unreadable.add("table " + family + " " + name + ": " + e.getMessage());
      }
    }
  }

  /**
   * Reads a table through iptables, which alone can decode its extensions. Returns false if
   * iptables is missing, or nft wrote the table.
   */
  private boolean readIptables(String family, String table) {
    try {
      List<String> lines = run(family + "tables-nft-save", "-t", table);
      IptablesRules.read(family + "tables", family, lines, chains);
      return lines.contains("COMMIT");
    } catch (IOException _) {
      return false;
    }
  }

  private static List<String> run(String program, String... arguments) throws IOException {
    return FirewallProgram.find(program)
        .orElseThrow(() -> new IOException(program + " is not installed"))
        .run(List.of(arguments));
  }
}
