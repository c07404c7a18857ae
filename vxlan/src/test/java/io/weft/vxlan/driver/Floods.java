package io.weft.vxlan.driver;

import io.weft.testing.PingFlood;
import java.util.HexFormat;

/** Pings between the endpoints of two hosts, with a content that captures are searched for. */
final class Floods {
  private static final String PATTERN = HexFormat.of().formatHex(UserDriverTest.content(14));

  private Floods() {}

  /** From the first host's endpoint, as fast as answers come. */
  static PingFlood full(TwoHosts hosts) {
    return new PingFlood(hosts.one.endpoint::call, hosts.two.inner(false), "-p", PATTERN);
  }

  /** So few that a {@link RawLink} misses none. */
  static PingFlood paced(TwoHosts.Host from, TwoHosts.Host to) {
    return new PingFlood(from.endpoint::call, to.inner(false), "-i", "0.02", "-p", PATTERN);
  }
}
