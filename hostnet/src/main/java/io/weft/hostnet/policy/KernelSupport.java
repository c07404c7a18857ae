package io.weft.hostnet.policy;

import io.weft.hostnet.flow.FlowLog;
import io.weft.linux.ffi.KernelModules;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Table;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The kernel features available for policy enforcement.
 *
 * @param bridgeTables nf_tables has the bridge family, which source checks need
 * @param ownedTables a table can be protected from {@code nft flush ruleset} (Linux 5.12)
 * @param flowLog NFLOG and rate limits are available
 * @param reset an inet table can send TCP resets, which only endpoint mode needs
 */
public record KernelSupport(
    boolean bridgeTables,
    Conntrack conntrack,
    boolean ownedTables,
    boolean flowLog,
    boolean reset) {
  /** A kernel without nf_tables. */
  public static final KernelSupport NONE = new KernelSupport(false, Conntrack.NONE, false, false);

  private static final String PROBE = "weft-probe";

  static final String LOAD_NFLOG =
      "load nft_log, nft_limit and nfnetlink_log, then restart the agent";

  /** A kernel without nft_reject_inet. */
  public KernelSupport(
      boolean bridgeTables, Conntrack conntrack, boolean ownedTables, boolean flowLog) {
    this(bridgeTables, conntrack, ownedTables, flowLog, false);
  }

  /** How the host can track bridged connections. */
  public enum Conntrack {
    BR_NETFILTER,
    NF_CONNTRACK_BRIDGE,
    NONE
  }

  /** Like {@link #probe}, but loads br_netfilter if policy has no other connection tracking. */
  public static KernelSupport load() {
    KernelSupport found = probe();
    if (!found.bridgeTables() || found.hostSide()) {
      return found;
    }
    BrNetfilterModule.load();
    return probe();
  }

  /** Probes the calling thread's network namespace. */
  public static KernelSupport probe() {
    Table bridge = Table.bridge(PROBE);
    try (LinuxNftables nft = LinuxNftables.open()) {
      boolean reset = nft.accepts(Table.inet(PROBE), false, rule -> rule.syn().reset());
      if (!nft.accepts(bridge, false, RuleWriter::accept)) {
        return new KernelSupport(false, Conntrack.NONE, false, false, reset);
      }
      return new KernelSupport(
          true,
          conntrack(nft),
          nft.accepts(bridge, true, RuleWriter::accept),
          nft.accepts(bridge, false, rule -> rule.limit(1, 1).log(FlowLog.GROUP, PROBE).accept()),
          reset);
    } catch (LibcException _) {
      return NONE;
    }
  }

  /** Prefers nf_conntrack_bridge, which keeps bridged traffic out of the host's firewall. */
  private static Conntrack conntrack(LinuxNftables nft) {
    Consumer<RuleWriter> stateful = rule -> rule.setConntrackZone(1).reply().accept();
    if (!BrNetfilterModule.isGlobal() && nft.accepts(Table.bridge(PROBE), false, stateful)) {
      return Conntrack.NF_CONNTRACK_BRIDGE;
    }
    return BrNetfilterModule.isLoaded() && nft.accepts(Table.inet(PROBE), false, stateful)
        ? Conntrack.BR_NETFILTER
        : Conntrack.NONE;
  }

  /**
   * Moves to br_netfilter once that is in use. Together, nf_conntrack_bridge can confirm a
   * connection before br_netfilter applies its source NAT.
   */
  KernelSupport refresh(BooleanSupplier hasServices) {
    return conntrack == Conntrack.NF_CONNTRACK_BRIDGE
            && BrNetfilterModule.isLoaded()
            && (BrNetfilterModule.isGlobal() || hasServices.getAsBoolean())
        ? tracking(Conntrack.BR_NETFILTER)
        : this;
  }

  KernelSupport tracking(Conntrack next) {
    return new KernelSupport(bridgeTables, next, ownedTables, flowLog, reset);
  }

  /** Whether policy is enforced on the host, and not inside each endpoint's namespace. */
  public boolean hostSide() {
    return conntrack != Conntrack.NONE;
  }

  /** The most serious thing that this kernel lacks, if any. */
  public Optional<Weakness> weakness() {
    String inside =
        "policy is enforced inside each endpoint, where NET_ADMIN or NET_RAW can bypass it";
    if (!bridgeTables) {
      return Optional.of(
          new Weakness(
              "source addresses are not checked, and " + inside,
              "use a kernel with CONFIG_NF_TABLES_BRIDGE"));
    }
    if (!hostSide()) {
      return Optional.of(
          new Weakness(
              inside, "load nf_conntrack_bridge, or " + KernelModules.remedy("br_netfilter")));
    }
    if (!ownedTables) {
      return Optional.of(
          new Weakness(
              "a firewall flush lifts policy until the agent restores it",
              "use Linux 5.12 or later"));
    }
    return flowLog
        ? Optional.empty()
        : Optional.of(new Weakness("flows and port scans are not reported", LOAD_NFLOG));
  }

  /** The consequence of a missing kernel feature, and its remedy. */
  public record Weakness(String detail, String remedy) {
    Weakness and(Weakness other) {
      return new Weakness(
          detail + "; " + other.detail,
          remedy.equals(other.remedy) ? remedy : remedy + "; " + other.remedy);
    }
  }
}
