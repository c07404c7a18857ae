package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hosts that have all moved find each other through a seed name. */
@Tag("slow")
final class SeedNamesTest {

  @Test
  void aRunningAgentFollowsASeedToItsNewAddress() throws Exception {
    try (DockerHosts hosts = DockerHosts.create("seeds")) {
      hosts.startCluster();
      Host one = hosts.host(1);
      Host two = hosts.host(2);
      one.stopAgent();
      two.stopAgent();
      // No default route remains either, so each has only its address to go by.
      one.sh("ip address flush eth0; ip address add 198.51.100.1/24 dev eth0");
      two.sh(
          "ip address flush eth0; ip address add 198.51.100.2/24 dev eth0; echo 192.0.2.1 seed >/etc/hosts");
      one.startAgent("--set", "advertise=");
      two.startAgent("--set", "advertise=", "--set", "seeds=seed");
      assertThat(two.log("agent"))
          .contains("198.51.100.2 (eth0), which is this host's only address");
      assertThat(two.client().status().alive()).isEqualTo(1);

      two.sh("echo 198.51.100.1 seed >/etc/hosts");
      AcceptanceLab.until("they meet", () -> two.client().status().alive() == 2);
    }
  }
}
