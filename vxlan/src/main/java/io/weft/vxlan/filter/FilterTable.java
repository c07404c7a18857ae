package io.weft.vxlan.filter;

import io.weft.vxlan.desired.Allowance;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.ip.IpPrefix;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.nftables.TableChange;
import io.weft.vxlan.nftables.TableState;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One endpoint's table, in the network namespace of the calling thread.
 *
 * <pre>
 * chain ingress   { other devices, replies, neighbour discovery: accept;
 *                   saddr { ... } jump ports-N; jump newcomers; drop comment "revision R" }
 * chain ports-N   { tcp dport ... accept }
 * chain newcomers { saddr { ... } jump ports-N }
 * </pre>
 */
final class FilterTable {
  private static final String INGRESS = "ingress";
  private static final String PORTS = "ports-";
  private static final String NEWCOMERS = "newcomers";
  private static final String REVISION = "revision ";

  /** After connection tracking (-200), and before the endpoint's own NAT changes a port (-100). */
  private static final int PRIORITY = -160;

  private static final int ICMP = 1;
  private static final int TCP = 6;
  private static final int UDP = 17;
  private static final int ICMPV6 = 58;

  /** Listener query (RFC 3810), neighbour solicitation and advertisement (RFC 4861). */
  private static final List<Integer> NEIGHBOUR_DISCOVERY = List.of(130, 135, 136);

  private final LocalPort port;
  private final String name;

  FilterTable(LocalPort port) {
    this.port = port;
    this.name = "weft-" + port.deviceName();
  }

  TableState read() {
    return TableState.read(name);
  }

  /** The revision that a table was written for; -1 where it lacks the rule that drops. */
  static long revision(TableState state) {
    return state.comments().stream()
        .filter(comment -> comment.matches(REVISION + "[0-9]{1,18}"))
        .mapToLong(comment -> Long.parseLong(comment.substring(REVISION.length())))
        .findFirst()
        .orElse(-1);
  }

  void remove() {
    new TableChange(name).delete().commit();
  }

  /** Puts these rules in the place of all former ones. */
  void write(long revision, List<Allowance> allowed) {
    int device = device();
    try {
      // The chain stays: a packet could pass a new one before the commit, and the old one after it.
      fill(new TableChange(name).flush(), device, revision, allowed);
    } catch (LibcException e) {
      // Somebody may have made chains of our names and of another kind.
      fill(new TableChange(name).delete().create(), device, revision, allowed);
    }
  }

  /** Lets these sources in beside those that it was written with, under the same revision. */
  void admit(List<Allowance> allowed) {
    TableChange change = new TableChange(name);
    change.flush(NEWCOMERS);
    sources(change, NEWCOMERS, allowed);
    change.commit();
  }

  /** By its MAC, as the path of a process's namespace may lead to a stranger's by now. */
  int device() {
    try (Kernel inside = LinuxKernel.open()) {
      return inside.links().stream()
          .filter(link -> link.kind().equals(LinkState.VETH) && port.mac().equals(link.mac()))
          .findFirst()
          .orElseThrow(
              () ->
                  new IllegalStateException(
                      "no interface in the namespace has the MAC " + port.mac()))
          .index();
    }
  }

  private static void fill(TableChange change, int device, long revision, List<Allowance> allowed) {
    change.chain(INGRESS, TableChange.PREROUTING, PRIORITY);
    change.chain(NEWCOMERS);
    for (int i = 0; i < allowed.size(); i++) {
      ports(change, PORTS + i, allowed.get(i).ports());
    }
    change.rule(INGRESS).notInBy(device).accept();
    // Not all that is established: who is allowed no more loses the connections that it has, too.
    change.rule(INGRESS).reply().accept();
    change.rule(INGRESS).related().accept();
    for (int type : NEIGHBOUR_DISCOVERY) {
      change.rule(INGRESS).family(true).protocol(ICMPV6).icmpType(type).accept();
    }
    sources(change, INGRESS, allowed);
    change.rule(INGRESS).jump(NEWCOMERS);
    change.rule(INGRESS).drop(REVISION + revision);
    change.commit();
  }

  private static void ports(TableChange change, String chain, List<PortRange> ports) {
    change.chain(chain);
    if (ports.isEmpty()) {
      change.rule(chain).accept();
    }
    for (PortRange range : ports) {
      switch (range.protocol()) {
        case TCP -> change.rule(chain).protocol(TCP).toPorts(range.first(), range.last()).accept();
        case UDP -> change.rule(chain).protocol(UDP).toPorts(range.first(), range.last()).accept();
        case ICMP -> {
          change.rule(chain).protocol(ICMP).accept();
          change.rule(chain).protocol(ICMPV6).accept();
        }
      }
    }
  }

  /**
   * Single addresses go into a set for each family: one look-up a packet, however many they are.
   */
  private static void sources(TableChange change, String chain, List<Allowance> allowed) {
    for (int i = 0; i < allowed.size(); i++) {
      String ports = PORTS + i;
      Map<Boolean, List<InetAddress>> byFamily = new TreeMap<>();
      for (IpPrefix source : allowed.get(i).sources()) {
        if (source.equals(IpPrefix.host(source.address()))) {
          byFamily
              .computeIfAbsent(source.isIpv6(), ipv6 -> new ArrayList<>())
              .add(source.address());
        } else {
          change.rule(chain).from(source).jump(ports);
        }
      }
      byFamily.values().forEach(addresses -> change.rule(chain).from(addresses).jump(ports));
    }
  }
}
