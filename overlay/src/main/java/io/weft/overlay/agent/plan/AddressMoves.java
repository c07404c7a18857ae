package io.weft.overlay.agent.plan;

import io.weft.collect.BoundedMap;
import io.weft.linux.ip.MacAddress;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Stage;
import io.weft.overlay.planner.NetworkEndpoints;
import io.weft.overlay.planner.PlacedEndpoint;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Clears an address from local endpoints' neighbour caches when it moves to another MAC. The new
 * owner cannot do that itself, because the VXLAN device's ARP proxy drops gratuitous ARP.
 *
 * <p>This is rare, as MACs derive from addresses: it takes a MAC chosen by the user or by an older
 * build, or an IPv6 address that is paired with another IPv4 address.
 */
final class AddressMoves {
  private static final int MAX_REMEMBERED = 4096;

  private record Address(String networkId, InetAddress ip) {}

  private record Move(Address address, long planVersion) {}

  private final HostContext context;
  private final EndpointController local;
  private final Map<Address, MacAddress> formerMacs = BoundedMap.inInsertionOrder(MAX_REMEMBERED);
  private final Deque<Move> moves = new ArrayDeque<>();
  private Map<String, NetworkEndpoints> networks = Map.of();

  AddressMoves(HostContext context, EndpointController local) {
    this.context = context;
    this.local = local;
  }

  void planned(List<NetworkEndpoints> planned) {
    Map<String, NetworkEndpoints> next = new TreeMap<>();
    for (NetworkEndpoints network : planned) {
      next.put(network.id(), network);
      NetworkEndpoints before = networks.getOrDefault(network.id(), network);
      network
          .holders()
          .diff(
              before.holders(), (ip, old, now) -> changed(new Address(network.id(), ip), old, now));
    }
    networks = next;
  }

  private void changed(
      Address address, @Nullable PlacedEndpoint old, @Nullable PlacedEndpoint now) {
    MacAddress former = old == null ? formerMacs.remove(address) : old.endpoint().mac();
    if (former == null) {
      return;
    }
    if (now == null) {
      formerMacs.put(address, former);
    } else if (!former.equals(now.endpoint().mac())) {
      moves.add(new Move(address, context.planVersion()));
    }
  }

  /**
   * Flushes moved addresses from the endpoints' neighbour caches once their plan is applied. Before
   * that, the proxy would answer with the old MAC again.
   */
  void applied(long version) {
    while (!moves.isEmpty() && moves.getFirst().planVersion() <= version) {
      Address address = moves.removeFirst().address();
      List<String> namespaces =
          local.all().stream()
              .filter(e ->
                  e.stage() == Stage.JOINED && e.record().networkId().equals(address.networkId()))
              .map(LocalEndpoint::netns)
              .distinct()
              .toList();
      context.out().forgetNeighbour(address.ip(), namespaces);
    }
  }
}
