package io.weft.vxlan.driver;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.HeldTable;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.Nftables;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableCounters;
import io.weft.linux.nftables.TableHolder;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.kernel.VxlanSettings;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.xfrm.Xfrm;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code kernel} driver's second guard against clear frames, which needs none of the IPsec
 * policies (INV-SEC-1, design/data-plane.md). It stays when this process ends. Only {@link #drops}
 * is for several threads at once.
 *
 * <pre>
 * chain disguise { udp dport P ipsec in reqid WEFT udp dport set ESP_PORT }
 * chain input  { udp dport ESP_PORT ipsec in reqid WEFT udp dport set P accept;
 *                udp dport P ipsec in reqid WEFT accept;  udp dport P drop }
 * chain early  { ipsec in reqid WEFT "with options" drop }
 * chain forward { udp dport P ipsec out reqid WEFT drop }
 * chain output { udp dport P sport 0-1023 ipsec out reqid WEFT accept; udp dport P drop;
 *                oif lo accept; "unreachable" that quotes udp dport P or ESP_PORT drop }
 * </pre>
 */
final class GuardTable {
  static final String NAME = "weft-guard";
  static final String CLEAR_IN = "clear_in";
  static final String CLEAR_OUT = "clear_out";
  static final String CLEAR_QUOTED = "clear_quoted";

  private static final Logger LOG = LoggerFactory.getLogger(GuardTable.class);
  private static final List<String> COUNTERS = List.of(CLEAR_IN, CLEAR_OUT, CLEAR_QUOTED);
  private static final String INPUT = "input";
  private static final String DISGUISE = "disguise";
  private static final String EARLY = "early";
  private static final String FORWARD = "forward";
  private static final String OUTPUT = "output";
  private static final int UDP = 17;
  private static final int LOOPBACK_INDEX = 1;

  /**
   * The delay between attempts to install the table, since a kernel that lacks a module runs
   * modprobe each time.
   */
  private static final long TRY_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final NetworkNamespace host;
  private final int vxlanPort;
  private final int espPort;
  private final HeldTable table;
  private List<ApplyFailure> failures = List.of();
  private boolean everSet;
  private long failedNanos;

  GuardTable(NetworkNamespace host, Nftables nftables, int vxlanPort, int espPort) {
    table = new HeldTable(nftables, Table.inet(NAME));
    this.espPort = espPort;
    this.host = host;
    this.vxlanPort = vxlanPort;
  }

  void holdWith(TableHolder holder) {
    table.heldBy(holder);
  }

  /** Removes both copies. Call it after the last VXLAN device is gone. */
  void release() {
    try {
      table.remove();
    } catch (LibcException | NetlinkException e) {
      LOG.debug("event=table-not-removed table={} cause=\"{}\"", NAME, e.getMessage());
    }
  }

  /** Installs the table, and reports a repair. See {@link #failures} afterwards. */
  List<String> guard() {
    if (!everSet && !failures.isEmpty() && System.nanoTime() - failedNanos < TRY_AGAIN_NANOS) {
      return List.of();
    }
    try {
      failures = List.of();
      return reconcile();
    } catch (LibcException | NetlinkException e) {
      failedNanos = System.nanoTime();
      String text =
          ("only IPsec policies block plaintext frames, because the table %s cannot be installed:"
                  + " %s; use a kernel with nf_tables (inet, xfrm, objref), or the user driver")
              .formatted(NAME, e.getMessage());
      failures = List.of(new ApplyFailure(null, text));
      return List.of();
    }
  }

  /** Why the table is not installed; empty if it is. */
  List<ApplyFailure> failures() {
    return failures;
  }

  private List<String> reconcile() {
    if (!table.apply(NAME, this::fill) && everSet) {
      return List.of();
    }
    everSet = true;
    return List.of("the table " + NAME + ", which drops plaintext frames, was modified or deleted");
  }

  private void fill(Ruleset change) {
    COUNTERS.forEach(change::counter);
    change.chain(INPUT, TableChange.INPUT, KernelIds.CHAIN_GUARD);
    change.chain(OUTPUT, TableChange.OUTPUT, KernelIds.CHAIN_GUARD);
    change.chain(EARLY, TableChange.PREROUTING, KernelIds.CHAIN_GUARD);
    change.chain(FORWARD, TableChange.FORWARD, KernelIds.CHAIN_GUARD);
    // Anybody on the way can add options, which would hide the port from the rules about errors.
    for (boolean ipv6 : List.of(false, true)) {
      change.rule(EARLY).openedBy(Xfrm.REQUEST_ID).withOptions(ipv6).count(CLEAR_QUOTED).drop();
    }
    // The policies would seal what a stranger sends in this host's name, or a user from a socket.
    frame(change, FORWARD).toBeSealedBy(Xfrm.REQUEST_ID).count(CLEAR_IN).drop();
    disguise(change);
    frame(change, INPUT).openedBy(Xfrm.REQUEST_ID).accept();
    frame(change, INPUT).count(CLEAR_IN).drop();
    frame(change, OUTPUT)
        .fromPortsUpTo(VxlanSettings.LAST_SOURCE_PORT)
        .toBeSealedBy(Xfrm.REQUEST_ID)
        .accept();
    frame(change, OUTPUT).count(CLEAR_OUT).drop();
    // The kernel tells itself by ICMP that a packet is too long.
    change.rule(OUTPUT).outBy(LOOPBACK_INDEX).accept();
    // An opened frame that finds no device, or that a firewall rejects, goes back inside an error.
    for (int port : List.of(vxlanPort, espPort)) {
      change.rule(OUTPUT).unreachableUdp(false, port).count(CLEAR_QUOTED).drop();
      change.rule(OUTPUT).unreachableUdp(true, port).count(CLEAR_QUOTED).drop();
    }
  }

  /**
   * A decrypted frame passes the input hook again, where no table can override another's drop. It
   * therefore passes the host's firewall under the ESP port, which the operator has opened.
   */
  private void disguise(Ruleset change) {
    change.chain(DISGUISE, TableChange.INPUT, KernelIds.CHAIN_GUARD_INPUT);
    frame(change, DISGUISE).openedBy(Xfrm.REQUEST_ID).setUdpPort(espPort).accept();
    change
        .rule(INPUT)
        .protocol(UDP)
        .toPorts(espPort, espPort)
        .openedBy(Xfrm.REQUEST_ID)
        .setUdpPort(vxlanPort)
        .accept();
  }

  private RuleWriter frame(Ruleset change, String chain) {
    return change.rule(chain).protocol(UDP).toPorts(vxlanPort, vxlanPort);
  }

  /** Packets dropped since the table was made, by cause; always the same causes. */
  SortedMap<String, Long> drops() {
    SortedMap<String, Long> drops = new TreeMap<>();
    COUNTERS.forEach(cause -> drops.put(cause, 0L));
    try {
      for (Table copy : List.of(Table.inet(NAME), TableHolder.copyOf(Table.inet(NAME)))) {
        host.call(() -> TableCounters.read(copy))
            .forEach((cause, count) -> drops.computeIfPresent(cause, (_, sum) -> sum + count));
      }
    } catch (LibcException | NetlinkException e) {
      LOG.debug("Cannot read nf_tables counters: {}", e.getMessage());
    }
    return drops;
  }

  /**
   * Removes the table from the calling thread's network namespace. Call it after the last VXLAN
   * device is gone.
   */
  static void remove() {
    LinuxNftables.remove(Table.inet(NAME));
  }
}
