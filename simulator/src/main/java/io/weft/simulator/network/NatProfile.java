package io.weft.simulator.network;

import java.util.List;

/**
 * A NAT in front of some hosts.
 *
 * @param hosts the hosts on its LAN
 * @param randomPorts gives each flow a random source port, which defeats hole punching
 * @param doubled a second NAT stands in front of it, as a carrier's does
 * @param udp false drops all UDP to and from the LAN
 * @param timeoutMillis how long an idle UDP mapping lasts
 */
public record NatProfile(
    List<Integer> hosts, boolean randomPorts, boolean doubled, boolean udp, long timeoutMillis) {
  /** Copies the list. */
  public NatProfile {
    hosts = List.copyOf(hosts);
  }

  /** A copy of this NAT in front of only these of its hosts. */
  public NatProfile retaining(List<Integer> kept) {
    return new NatProfile(
        hosts.stream().filter(kept::contains).toList(), randomPorts, doubled, udp, timeoutMillis);
  }
}
