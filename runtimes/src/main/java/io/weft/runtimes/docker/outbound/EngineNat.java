package io.weft.runtimes.docker.outbound;

import io.weft.runtimes.docker.engine.Engine;
import io.weft.vxlan.desired.NatFamilies;
import io.weft.vxlan.driver.DockerChains;
import java.io.IOException;
import java.util.Optional;

/**
 * Finds out whether the engine may write NAT rules, from its settings {@code iptables} and {@code
 * ip6tables}. The API does not show them, and is down while the engine boots.
 */
final class EngineNat {
  private EngineNat() {}

  /** Reads the settings, given whether the engine gives containers outbound IPv6. */
  static NatFamilies read(Engine engine, boolean outboundIpv6) {
    boolean ipv4;
    Optional<Boolean> ipv6;
    try {
      ipv4 = engine.toggle("iptables").orElse(true);
      ipv6 = engine.toggle("ip6tables");
    } catch (IOException _) {
      // The engine has another PID file or PID namespace, so only its rules tell.
      ipv4 = DockerChains.exist(false);
      ipv6 = Optional.empty();
    }
    // Before Docker 27, ip6tables is off by default. If the engine has no IPv6 either, only an
    // explicit -p [::]:PORT gives a container IPv6, and that asks for NAT.
    boolean onRequest = ipv4 && !outboundIpv6;
    return new NatFamilies(ipv4, ipv6.orElseGet(() -> onRequest || DockerChains.exist(true)));
  }
}
