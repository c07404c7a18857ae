package io.weft.vxlan.detached;

import io.weft.vxlan.desired.DesiredForwarding;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.FrameScope;
import io.weft.vxlan.desired.RelayEntry;
import io.weft.vxlan.desired.SecurityAssociation;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keys inherited from a previous agent, which peers still use (INV-NET-4). As with the kernel
 * driver, an outbound key stays until a new one exists, and an inbound key until the peer has used
 * a new one. Keys of settled hosts without a tunnel are dropped, as are all if the plan requires
 * it.
 */
final class FormerKeys {
  private List<DesiredTunnel> left;
  private final List<RelayEntry> relays;
  private final Map<InetAddress, FrameScope> scopes = new HashMap<>();

  FormerKeys(List<DesiredTunnel> tunnels, List<RelayEntry> relays) {
    left = tunnels;
    tunnels.forEach(tunnel -> scopes.compute(tunnel.peer(), (_, _) -> tunnel.scope()));
    this.relays = new ArrayList<>(relays);
  }

  /** The desired forwarding, plus the former relay entries whose SPI no plan has named yet. */
  DesiredForwarding forwarding(DesiredState desired) {
    DesiredForwarding planned = desired.forwarding();
    if (relays.isEmpty()) {
      return planned;
    }
    Set<Integer> named = planned.relays().stream().map(RelayEntry::spi).collect(Collectors.toSet());
    relays.removeIf(entry -> !desired.formerKeys() || named.contains(entry.spi()));
    return new DesiredForwarding(
        planned.pathProbes(),
        planned.onDemand(),
        Stream.concat(planned.relays().stream(), relays.stream()).toList());
  }

  /**
   * Adds the inherited keys that are still needed to the desired tunnels. A dropped key never
   * returns.
   *
   * @param heard whether an inbound SPI has received a packet
   */
  List<DesiredTunnel> addedTo(DesiredState desired, IntPredicate heard) {
    if (!desired.formerKeys()) {
      left = List.of();
    }
    Map<InetAddress, DesiredTunnel> all = new LinkedHashMap<>();
    Set<Integer> taken = new HashSet<>();
    for (DesiredTunnel tunnel : desired.tunnels()) {
      all.put(tunnel.peer(), tunnel);
      tunnel.inbound().forEach(sa -> taken.add(sa.spi()));
    }
    List<DesiredTunnel> needed = new ArrayList<>();
    for (DesiredTunnel former : left) {
      if (!all.containsKey(former.peer()) && desired.isSettled(former.peer())) {
        continue;
      }
      DesiredTunnel now = all.getOrDefault(former.peer(), former.withKeys(List.of(), null));
      List<SecurityAssociation> inbound = new ArrayList<>();
      if (now.inbound().stream().noneMatch(sa -> heard.test(sa.spi()))) {
        former.inbound().stream().filter(sa -> !taken.contains(sa.spi())).forEach(inbound::add);
      }
      SecurityAssociation outbound = now.outbound() == null ? former.outbound() : null;
      if (outbound != null || !inbound.isEmpty()) {
        needed.add(former.withKeys(inbound, outbound));
        inbound.addAll(now.inbound());
        // Only the relays on the former path know the former SPI.
        all.put(
            now.peer(),
            outbound == null
                ? now.withKeys(inbound, now.outbound())
                : now.withKeys(inbound, outbound).withPath(former.path()));
      }
    }
    left = needed;
    scopes.keySet().removeIf(desired::isSettled);
    scopes.forEach((peer, former) ->
        all.computeIfPresent(
            peer, (_, now) -> now.withScope(FrameScope.inherit(former, now.scope()))));
    return List.copyOf(all.values());
  }
}
