package io.weft.vxlan.detached;

import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.SecurityAssociation;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * The keys that a former agent has left, and that peers still use (INV-NET-4). They stay until new
 * ones have taken their place: outbound until there is another to send with, inbound until the peer
 * has sent with another. Those of hosts that have no tunnel go once these are settled, and all go
 * when the plan says so. The kernel's are treated alike.
 */
final class FormerKeys {
  private List<DesiredTunnel> left;

  FormerKeys(List<DesiredTunnel> tunnels) {
    left = tunnels;
  }

  /**
   * The desired tunnels and what is still needed of the former ones. What is left out once never
   * comes back.
   *
   * @param heard whether a packet has come under an inbound SPI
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
        all.put(now.peer(), now.withKeys(inbound, outbound == null ? now.outbound() : outbound));
      }
    }
    left = needed;
    return List.copyOf(all.values());
  }
}
