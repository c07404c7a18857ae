package io.weft.node.firewall;

import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.nftables.Table;
import io.weft.vxlan.driver.FirewallProgram;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * The tables of nftables and both iptables backends, without Weft's own. The kernel says which
 * tables exist, so a host needs only the programs for the rules that it has.
 */
public final class FirewallDump {
  /** How nft lists a table. */
  public enum Format {
    /** Text, with the elements of named sets. */
    TEXT,
    /** Text without those elements, which can be many. */
    TERSE,
    JSON
  }

  private static final Map<Integer, String> FAMILIES =
      Map.of(1, "inet", 2, "ip", 7, "bridge", 10, "ip6");
  private static final Set<String> IPTABLES = Set.of("filter", "mangle", "nat", "raw", "security");

  private final List<DumpedTable> tables = new ArrayList<>();
  private final List<String> unreadable = new ArrayList<>();

  /** The programs that timed out, and are not tried on further tables. */
  private final Map<FirewallProgram, IOException> hung = new HashMap<>();

  private FirewallDump() {}

  /**
   * Reads the calling thread's network namespace.
   *
   * @param wanted selects tables by family, as nft spells it, and name
   */
  public static FirewallDump read(Format format, BiPredicate<String, String> wanted) {
    FirewallDump dump = new FirewallDump();
    for (LegacyTable table : LegacyTable.all()) {
      if (wanted.test(table.family(), table.name())) {
        dump.readLegacy(table);
      }
    }
    try {
      for (Table table : Table.all()) {
        String family = FAMILIES.get(table.family());
        if (family != null && !isWefts(table.name()) && wanted.test(family, table.name())) {
          dump.readTable(table, family, format);
        }
      }
    } catch (LibcException e) {
      if (e.errno() != Errno.EPROTONOSUPPORT) { // a kernel without nfnetlink has no such tables
        dump.unreadable.add("nftables: " + e.getMessage());
      }
    } catch (NetlinkException e) {
      dump.unreadable.add("nftables: " + e.getMessage());
    }
    return dump;
  }

  /** Whether an nftables table is one of Weft's. */
  public static boolean isWefts(String table) {
    return table.startsWith("weft-");
  }

  /**
   * Whether a table is the NAT table of iptables or ebtables, which drops nothing and can be huge.
   */
  public static boolean isNat(String family, String table) {
    return table.equals("nat") && !family.equals("inet");
  }

  public List<DumpedTable> tables() {
    return List.copyOf(tables);
  }

  /** The tables that have rules but are missing from this dump, each with the cause. */
  public List<String> unreadable() {
    return List.copyOf(unreadable);
  }

  private void readLegacy(LegacyTable table) {
    String program = table.family() + "tables-legacy";
    try {
      if (table.hasRules() && !save(program, program, table.family(), table.name())) {
        throw new IOException("iptables printed no rules");
      }
    } catch (IOException e) {
      unreadable.add("%s table %s: %s".formatted(program, table.name(), e.getMessage()));
    }
  }

  private void readTable(Table table, String family, Format format) {
    String name = table.name();
    String failure = "";
    boolean saved = false;
    if (family.startsWith("ip") && IPTABLES.contains(name)) {
      try { // only iptables can decode its extensions
        saved = save(family + "tables", family + "tables-nft", family, name);
      } catch (IOException e) {
        failure = e.getMessage() + ", and ";
      }
    }
    try {
      if (!name.matches("[\\w./][\\w./-]*")) { // nft would parse it as commands
        throw new IOException("its name has special characters");
      }
      List<String> arguments = new ArrayList<>(List.of("list", "table", family, name));
      if (format != Format.TEXT) {
        arguments.addFirst(format == Format.JSON ? "--json" : "--terse");
      }
      tables.add(new DumpedTable("nft", family, name, run(find("nft"), arguments), saved));
    } catch (IOException e) {
      if (!saved && table.hasRules()) {
        unreadable.add("table %s %s: %s".formatted(family, name, failure + e.getMessage()));
      }
    }
  }

  /** Adds a table of iptables. Returns false if iptables skips it, because nft wrote it. */
  private boolean save(String label, String backend, String family, String table)
      throws IOException {
    String other = family + (backend.endsWith("-nft") ? "tables-legacy-save" : "tables-nft-save");
    // An installation with a single backend may have only the plain name.
    boolean plain =
        FirewallProgram.find(backend + "-save").or(() -> FirewallProgram.find(other)).isEmpty();
    List<String> lines =
        run(find(plain ? family + "tables-save" : backend + "-save"), List.of("-c", "-t", table));
    if (!lines.contains("COMMIT")) {
      return false;
    }
    tables.add(new DumpedTable(label, family, table, lines, false));
    return true;
  }

  private static FirewallProgram find(String name) throws IOException {
    return FirewallProgram.find(name)
        .orElseThrow(() -> new IOException(name + " is not installed"));
  }

  private List<String> run(FirewallProgram program, List<String> arguments) throws IOException {
    IOException earlier = hung.get(program);
    if (earlier != null) {
      throw earlier;
    }
    try {
      return program.run(arguments);
    } catch (InterruptedIOException e) {
      hung.put(program, e);
      throw e;
    }
  }
}
