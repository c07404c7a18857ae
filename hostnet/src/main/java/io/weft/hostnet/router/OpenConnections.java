package io.weft.hostnet.router;

import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ip.IpPort;
import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.ConntrackZones;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.Route;
import java.net.InetAddress;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Carries a container's connections over from its uplink to the router. They exist if the process
 * started first, or if the uplink appeared while the agent was down. The host and the peers notice
 * nothing, since the router uses the same outer address.
 */
final class OpenConnections {
  private static final int TCP_ESTABLISHED = 3;

  private OpenConnections() {}

  /** Call it once the uplink has no address, and before the host sends to the router. */
  static void carryOver(Kernel host, Kernel inside, Client client) {
    List<ConntrackEntry> all = inside.conntrack().dump(Conntrack.Filter.ALL).toList();
    for (Client.Mapping mapping : client.mappings()) {
      InetAddress outer = mapping.outer();
      List<ConntrackEntry> old =
          all.stream()
              .filter(entry ->
                  entry.translatedSource().ip().equals(outer)
                      != entry.destination().ip().equals(outer))
              .toList();
      if (old.isEmpty()) {
        continue;
      }
      // A socket cannot change its address. It keeps the outer one, and its conntrack entry
      // translates that.
      if (old.stream()
          .anyMatch(entry ->
              entry.source().ip().equals(outer)
                  || entry.translatedDestination().ip().equals(outer))) {
        inside.change(
            new KernelChange.PutRoute(
                new Route(IpPrefix.host(outer), null, "lo").in(Route.LOCAL_TABLE, Route.PROTOCOL)));
      }
      List<ConntrackEntry> moved =
          old.stream()
              .filter(entry -> entry.destination().port() != 0)
              .map(entry -> readdressed(entry, mapping))
              .toList();
      inside.conntrack().delete(old);
      inside.conntrack().copy(moved, 0);
      track(host, mapping.vni(), moved);
    }
  }

  /**
   * The entry with the inner address in place of the outer one, on the side that faces the wire.
   */
  private static ConntrackEntry readdressed(ConntrackEntry entry, Client.Mapping mapping) {
    UnaryOperator<IpPort> move =
        end -> end.ip().equals(mapping.outer()) ? new IpPort(mapping.inner(), end.port()) : end;
    return new ConntrackEntry(
        0,
        entry.protocol(),
        entry.source(),
        move.apply(entry.destination()),
        move.apply(entry.translatedSource()),
        entry.translatedDestination(),
        entry.status(),
        entry.mark(),
        entry.tcpState(),
        entry.encoded());
  }

  /** Tells policy who opened each connection. Otherwise it would go by who sends next. */
  private static void track(Kernel host, int vni, List<ConntrackEntry> entries) {
    List<ConntrackEntry.Flow> flows =
        entries.stream()
            .filter(entry -> entry.tcpState() == TCP_ESTABLISHED)
            .map(entry ->
                new ConntrackEntry.Flow(
                    entry.protocol(), entry.translatedSource(), entry.destination()))
            .toList();
    if (!flows.isEmpty()) {
      List<Integer> vnis =
          host.links().stream()
              .flatMap(link -> DeviceNames.vniOfBridge(link.name()).stream().boxed())
              .toList();
      // A network has a zone of its own only while it has a policy or a service, and no gateway.
      Stream.of(0, ConntrackZones.of(vnis).getOrDefault(vni, 0))
          .forEach(zone -> host.conntrack().establish(flows, zone));
    }
  }
}
