package io.weft.vxlan.attach;

import static io.weft.linux.nftables.Field.DESTINATION_PORT;
import static io.weft.linux.nftables.Field.SOURCE_PORT;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableReconciler;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.kernel.Kernel;
import java.util.List;
import java.util.function.Supplier;

/**
 * A UDP server on the wildcard address replies from the address of its default route. This table in
 * its namespace restores the address that an outside client called, so the return route applies.
 */
final class UdpReplies {
  private static final String INPUT = "input";
  private static final String OUTPUT = "output";
  private static final String COUNTER = "replies";
  private static final int UDP = PortRange.Protocol.UDP.number();
  private static final int BEFORE_CONNTRACK = -300;

  /** Conntrack's default for a UDP stream. */
  private static final int IDLE_MILLIS = 120_000;

  private UdpReplies() {}

  /** Installs the table for these ports, or removes it if there are none. */
  static void apply(Kernel inside, int device, List<IpPrefix> addresses, List<Integer> ports) {
    var replies = new TableReconciler(inside.nftables(), Table.inet("weft-replies-" + device));
    if (ports.isEmpty()) {
      replies.remove();
      return;
    }
    replies.apply(
        ports,
        table -> {
          table.counter(COUNTER);
          table.chain(INPUT, TableChange.INPUT, BEFORE_CONNTRACK);
          table.routingChain(OUTPUT, BEFORE_CONNTRACK);
          addresses.forEach(own -> ports.forEach(port -> write(table, own, port)));
        });
  }

  private static void write(Ruleset table, IpPrefix own, int port) {
    boolean ipv6 = own.isIpv6();
    Field from = Field.source(ipv6);
    Field to = Field.destination(ipv6);
    String clients = "clients-" + port + (ipv6 ? ".v6" : ".v4");
    // Flows to the namespace's other addresses, such as through Docker's -p.
    String others = "other-" + clients;
    Supplier<RuleWriter> request =
        () -> table.rule(INPUT).family(ipv6).protocol(UDP).is(DESTINATION_PORT, port);
    request.get().from(IpPrefix.around(own.ip(), own.length())).accept();
    request.get().to(own.address()).update(recent(clients, from)).accept();
    request.get().update(recent(others, from, SOURCE_PORT)).accept();
    table
        .rule(OUTPUT)
        .family(ipv6)
        .protocol(UDP)
        .fromPort(port)
        .in(recent(clients, to))
        .notIn(recent(others, to, DESTINATION_PORT))
        .update(recent(clients, to))
        .count(COUNTER)
        .setSource(own.address())
        .accept();
  }

  private static NamedSet recent(String name, Field... key) {
    return NamedSet.dynamic(name, IDLE_MILLIS, key);
  }
}
