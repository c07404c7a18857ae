package io.weft.vxlan.desired;

import io.weft.linux.ip.IpPrefix;
import java.util.List;

/**
 * Traffic that an endpoint's filter allows.
 *
 * @param sources the allowed sources; empty allows none
 * @param ports the allowed ports; empty allows every port of every protocol
 */
public record Allowance(List<IpPrefix> sources, List<PortRange> ports) {
  /** Copies the lists. */
  public Allowance {
    sources = List.copyOf(sources);
    ports = List.copyOf(ports);
  }
}
