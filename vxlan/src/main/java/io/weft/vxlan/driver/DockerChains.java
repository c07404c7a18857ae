package io.weft.vxlan.driver;

import java.io.IOException;

/** The chains that a Docker engine creates as it starts, unless it has iptables off. */
public final class DockerChains {
  private DockerChains() {}

  /** Whether they exist for this IP version. An unreadable table counts as lacking them. */
  public static boolean exist(boolean ipv6) {
    return IptablesWatch.hasNftTable("docker-bridges", ipv6) // Docker 29's nftables backend
        || IptablesWatch.backends("nat").stream()
            .anyMatch(backend -> backend.ipv6() == ipv6 && hasChain(backend));
  }

  private static boolean hasChain(IptablesWatch.Backend backend) {
    try {
      return !backend.list("DOCKER").isEmpty();
    } catch (IOException _) {
      return false;
    }
  }
}
