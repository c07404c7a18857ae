package io.weft.vxlan.driver;

import static io.weft.vxlan.kernel.Namespaces.sh;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.testing.Programs;
import io.weft.vxlan.kernel.Namespaces;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Weft's rules in FORWARD, with real iptables. */
class BridgeFirewallTest {
  @ParameterizedTest
  @ValueSource(strings = {"iptables-legacy", "ip6tables-legacy"})
  void nextApplyRepairsAFlush(String iptables) throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/sys/net/bridge")), "br_netfilter is not loaded");
    try (NetworkNamespace host = Namespaces.create();
        BridgeFirewall firewall = host.call(BridgeFirewall::new)) {
      assumeTrue(
          sh(host, iptables + " -w -P FORWARD DROP && echo done || true").contains("done"),
          "this machine has no " + iptables);
      assertThat(firewall.apply(true).found()).hasSize(1);

      for (int applies = 1; applies <= 3; applies++) {
        sh(host, iptables + " -w -F FORWARD");
        assertThat(firewall.apply(true).damage()).hasSize(1);
        assertThat(sh(host, iptables + " -w -S FORWARD")).contains("weft-bridged");
        for (int more = 1; more < applies; more++) {
          assertThat(firewall.apply(true).found()).isEmpty();
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"iptables-nft", "iptables-legacy", "ip6tables-nft", "ip6tables-legacy"})
  void routedTrafficIsAcceptedAfterRulesThatCameLater(String iptables) throws Exception {
    Programs.require(iptables);
    String append = iptables + " -w -A FORWARD ";
    String targets =
        iptables + " -w -S FORWARD | grep -oP 'weft-routed-\\K\\w+|j \\K(DROP|REJECT)' | xargs";
    try (NetworkNamespace host = Namespaces.create();
        BridgeFirewall firewall = host.call(BridgeFirewall::forRoutedBridges)) {
      sh(host, iptables + " -w -P FORWARD DROP");
      assertThat(firewall.apply(true).complete()).isTrue();

      sh(host, append + "-o eth0 -p tcp -j REJECT");
      assertThat(firewall.apply(true).damage()).isEmpty();
      assertThat(sh(host, targets).strip()).isEqualTo("REJECT out in");

      // Docker's own last rule cannot match, and a final drop stands for the policy.
      sh(host, append + "-i docker_gwbridge -o docker_gwbridge -j DROP; " + append + "-j DROP");
      assertThat(firewall.apply(true).complete()).isTrue();
      assertThat(sh(host, targets).strip()).isEqualTo("REJECT out in DROP DROP");
      assertThat(firewall.apply(true, true).complete()).isTrue();
      assertThat(sh(host, targets).strip()).isEqualTo("REJECT in DROP unmarked DROP");

      assertThat(firewall.apply(false).complete()).isTrue();
      assertThat(sh(host, targets).strip()).isEqualTo("REJECT DROP DROP");
    }
  }
}
