package io.weft.hostnet.filter;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableEditor;
import io.weft.linux.nftables.TableReconciler;
import io.weft.linux.nftables.TableState;
import io.weft.vxlan.attach.EndpointInterface;
import io.weft.vxlan.desired.Allowance;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.PortFilter;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.kernel.Kernel;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * One endpoint's table, in its network namespace.
 *
 * <pre>
 * chain ingress   { other devices, replies, neighbour discovery, its host: accept;
 *                   saddr { ... } jump ports-N; jump newcomers; drop comment "revision R" }
 * chain ports-N   { tcp dport ... accept }
 * chain newcomers { saddr { ... } jump ports-N }
 * chain egress    { like ingress, by daddr, and also for the gateway link }
 * </pre>
 */
final class FilterTable {
  private static final String INGRESS = "ingress";
  private static final String EGRESS = "egress";
  private static final String OUTPUT = "postrouting";
  private static final String RESET = "reset-denied";
  private static final String RESET_HOOK = "output";
  private static final String PORTS = "ports-";
  private static final String NEWCOMERS = "newcomers";
  private static final String REVISION = "revision ";

  /**
   * The filter's chain priority: after connection tracking (-200), and before the endpoint's own
   * NAT changes a port (-100).
   */
  private static final int PRIORITY = -160;

  private static final int AFTER_DNAT = 0;
  private static final int ICMP = 1;

  private static final int ICMPV6 = 58;

  /** Listener query (RFC 3810), neighbour solicitation and advertisement (RFC 4861). */
  private static final List<Integer> NEIGHBOUR_DISCOVERY = List.of(130, 135, 136);

  private final LocalPort port;
  private final Kernel inside;
  private final Table table;

  FilterTable(Kernel inside, LocalPort port) {
    this.port = port;
    this.inside = inside;
    table = Table.inet("weft-" + port.deviceName());
  }

  TableState read() {
    return inside.nftables().state(table);
  }

  /** The policy revision in the comment of the table's drop rule; -1 if that rule is missing. */
  static long revision(TableState state) {
    return state.comments().stream()
        .filter(comment -> comment.matches(REVISION + "[0-9]{1,18}"))
        .mapToLong(comment -> Long.parseLong(comment.substring(REVISION.length())))
        .findFirst()
        .orElse(-1);
  }

  void remove() {
    inside.nftables().commit(table, false, TableEditor::delete);
  }

  /** Replaces all of the table's rules with those of the filter. */
  void write(PortFilter filter) {
    int device = device();
    new TableReconciler(inside.nftables(), table)
        .apply(filter, rules -> fill(rules, device, filter));
  }

  /** Allows these sources in addition to the table's original ones, keeping its revision. */
  void admit(List<Allowance> allowed) {
    Ruleset change = new Ruleset(table);
    change.chain(NEWCOMERS);
    peers(change::rule, NEWCOMERS, PORTS, Field::source, allowed);
    inside.nftables().commit(table, false, change::replaceChains);
  }

  /**
   * The index of the endpoint's interface. It is found by MAC, because the namespace path of an
   * exited process may now lead to another namespace.
   */
  int device() {
    return EndpointInterface.find(inside, port.mac())
        .orElseThrow(() ->
            new IllegalStateException("no interface in the namespace has the MAC " + port.mac()))
        .index();
  }

  private static void fill(Ruleset change, int device, PortFilter filter) {
    if (filter.allowed().isPresent()) {
      change.chain(INGRESS, TableChange.PREROUTING, PRIORITY);
      change.chain(NEWCOMERS);
      change.rule(INGRESS).notInBy(device).accept();
      allow(change, INGRESS, PORTS, Field::source, filter.allowed().get());
      filter.host().forEach(gateway -> HostProbes.accept(change.rule(INGRESS), gateway));
      change.rule(INGRESS).jump(NEWCOMERS);
      change.rule(INGRESS).drop(REVISION + filter.revision());
    }
    if (filter.egress().isPresent()) {
      change.chain(OUTPUT, TableChange.POSTROUTING, PRIORITY);
      change.chain(EGRESS);
      change.rule(OUTPUT).outBy(device).jump(EGRESS);
      change.rule(OUTPUT).outByName(DeviceNames.INNER_GATEWAY).jump(EGRESS);
      allow(change, EGRESS, EGRESS + "-" + PORTS, Field::destination, filter.egress().get());
      change.rule(EGRESS).drop(REVISION + filter.revision());
      filter
          .rejectExcept()
          .ifPresent(except -> reset(change, device, filter.egress().get(), except));
    }
  }

  /**
   * Resets denied outbound TCP connections in the output hook, because the postrouting hook cannot
   * reject. UDP needs no rule, since a dropped send fails with EPERM.
   */
  private static void reset(
      Ruleset change, int device, List<Allowance> allowed, List<IpPrefix> except) {
    change.chain(RESET_HOOK, TableChange.OUTPUT, AFTER_DNAT);
    change.rule(RESET).afterDnat().accept(); // this hook still sees the old output device
    except.forEach(prefix -> change.rule(RESET).to(prefix).accept());
    peers(change::rule, RESET, EGRESS + "-" + PORTS, Field::destination, allowed);
    change.rule(RESET).syn().reset();
    change.rule(RESET_HOOK).syn().outBy(device).jump(RESET);
    change.rule(RESET_HOOK).syn().outByName(DeviceNames.INNER_GATEWAY).jump(RESET);
  }

  private static void allow(
      Ruleset change,
      String chain,
      String portChains,
      Function<Boolean, Field> peer,
      List<Allowance> allowed) {
    for (int i = 0; i < allowed.size(); i++) {
      ports(change, portChains + i, allowed.get(i).ports());
    }
    // Not all that is established: who is allowed no more loses the connections that it has, too.
    change.rule(chain).reply().accept();
    change.rule(chain).related().accept();
    for (int type : NEIGHBOUR_DISCOVERY) {
      change.rule(chain).family(true).protocol(ICMPV6).icmpType(type).accept();
    }
    peers(change::rule, chain, portChains, peer, allowed);
  }

  private static void ports(Ruleset change, String chain, List<PortRange> ports) {
    change.chain(chain);
    if (ports.isEmpty()) {
      change.rule(chain).accept();
    }
    for (PortRange range : ports) {
      switch (range.protocol()) {
        case TCP, UDP, SCTP ->
            change
                .rule(chain)
                .protocol(range.protocol().number())
                .toPorts(range.first(), range.last())
                .accept();
        case ICMP -> {
          change.rule(chain).protocol(ICMP).accept();
          change.rule(chain).protocol(ICMPV6).accept();
        }
      }
    }
  }

  /**
   * Writes the rules that match the allowed peers. Single addresses share one set per family, so
   * any number of them costs one lookup per packet.
   */
  private static void peers(
      Function<String, RuleWriter> rule,
      String chain,
      String portChains,
      Function<Boolean, Field> peer,
      List<Allowance> allowed) {
    for (int i = 0; i < allowed.size(); i++) {
      String ports = portChains + i;
      Map<Boolean, List<InetAddress>> byFamily = new TreeMap<>();
      for (IpPrefix source : allowed.get(i).sources()) {
        if (source.equals(IpPrefix.host(source.address()))) {
          byFamily
              .computeIfAbsent(source.isIpv6(), ipv6 -> new ArrayList<>())
              .add(source.address());
        } else {
          rule.apply(chain)
              .family(source.isIpv6())
              .within(peer.apply(source.isIpv6()), source, List.of())
              .jump(ports);
        }
      }
      byFamily.forEach((ipv6, addresses) ->
          rule.apply(chain).family(ipv6).oneOf(peer.apply(ipv6), addresses).jump(ports));
    }
  }
}
