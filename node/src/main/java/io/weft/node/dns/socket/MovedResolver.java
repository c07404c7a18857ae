package io.weft.node.dns.socket;

import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.TableChange;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Follows a container that moves Docker's resolver to another address, as kind and k3d do for their
 * pods. It edits Docker's DNAT rules, so the first query that they translate shows both the new
 * address and Docker's real port. That query is dropped, and the client's retry reaches Weft.
 */
final class MovedResolver {
  private static final int AFTER_DOCKER_DNAT = -95;
  private static final int LOOPBACK = 1;
  private static final int PORT = Resolver.ADDRESS.getPort();
  private static final IpPrefix ORDINARY = IpPrefix.parse("127.0.0.0/8");

  /** The sets' elements are never refreshed, so that they expire together. */
  private static final int LIFETIME_MILLIS = Integer.MAX_VALUE;

  private static final NamedSet ENGINE =
      NamedSet.dynamic("engine", LIFETIME_MILLIS, Field.PROTOCOL)
          .mappedTo(Field.destination(false), Field.DESTINATION_PORT);

  private MovedResolver() {}

  /**
   * Adds the rules to a table of {@link QueryRedirect}, given the resolver's listeners by IP
   * protocol.
   */
  static void follow(Ruleset table, int priority, Map<Integer, InetSocketAddress> listeners) {
    for (int hook : List.of(TableChange.OUTPUT, TableChange.PREROUTING)) {
      String name = "moved-" + hook;
      String zone = name + "-zone";
      String nat = name + "-nat";
      NamedSet asked =
          NamedSet.dynamic(name, LIFETIME_MILLIS, Field.destination(false), Field.PROTOCOL);
      table.chain(zone, hook, QueryRedirect.BEFORE_CONNTRACK + priority);
      table.natChain(nat, hook, QueryRedirect.BEFORE_DOCKER_DNAT + priority);
      table.chain(name, hook, AFTER_DOCKER_DNAT);
      if (hook == TableChange.PREROUTING) {
        List.of(zone, name).forEach(chain -> table.rule(chain).inBy(LOOPBACK).accept());
      }
      new TreeMap<>(listeners)
          .forEach((protocol, listener) -> {
            QueryRedirect.track(
                query(table.rule(zone), protocol).in(asked), protocol, listener.getPort());
            query(table.rule(nat), protocol)
                .in(asked)
                .nat()
                .to(listener.getAddress(), listener.getPort());
          });
      table
          .rule(name)
          .to(Resolver.ADDRESS.getAddress())
          .inConntrackZone(0)
          .is(Field.ORIGINAL_DESTINATION_PORT, PORT)
          .within(Field.originalDestination(false), IpPrefix.parse("0.0.0.0/0"), List.of(ORDINARY))
          .has(Field.CONNECTION_STATUS, ConntrackEntry.CONFIRMED, 0)
          .remember(ENGINE)
          .update(
              NamedSet.dynamic(
                  name, LIFETIME_MILLIS, Field.originalDestination(false), Field.PROTOCOL))
          .drop();
    }
    // Weft's own queries to Docker's resolver, if Docker's rule no longer takes them.
    table.natChain("to-engine", TableChange.OUTPUT, AFTER_DOCKER_DNAT);
    table
        .rule("to-engine")
        .from(IpPrefix.host(QueryRedirect.BYPASS.getAddress()))
        .to(Resolver.ADDRESS.getAddress())
        .toPorts(PORT, PORT)
        .nat()
        .toMapped(false, ENGINE);
  }

  private static RuleWriter query(RuleWriter rule, int protocol) {
    return rule.family(false).protocol(protocol).toPorts(PORT, PORT);
  }
}
