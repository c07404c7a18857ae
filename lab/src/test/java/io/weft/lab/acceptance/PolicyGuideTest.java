package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the policy guide on one host, and checks what its text says about the result. */
@Tag("slow")
final class PolicyGuideTest {
  private static final String OTHER = "docker exec other timeout 3 wget -qO- ";

  @Test
  void theGuideClosesANetworkAndAllowsOneConnection() throws Exception {
    try (DockerHosts hosts = DockerHosts.create("policy-guide", 1)) {
      Host host = hosts.host(1);
      Internet internet = new Internet(hosts, "host-record=example.com,198.51.100.1");
      internet.connect(host);
      host.startDocker();
      hosts.startCluster();
      ManualPage page = new ManualPage("guides/policy.md");
      page.saveFiles(host);
      page.run(Map.of("h1", host));

      assertThat(host.sh(OTHER + "http://example.com")).isEqualTo("hello from example.com");
      assertThat(host.sh("weft policy explain web db tcp/5432")).contains("allowed by policy db");
      assertThat(host.sh("weft explain web db tcp/5432")).endsWith("no problem found");
      assertThat(host.sh("weft flows --denied")).containsPattern("other +db +tcp/5432 +denied");
      assertThat(host.sh("weft policy ls")).containsPattern("(?m)^db .* [1-9]\\d*$");

      host.sh("weft policy rm db; weft policy rm default-deny");
      until("the network is open again", () -> host.succeeds(OTHER + "http://db:5432"));
      assertThat(host.sh("weft network create jobs; weft policy apply /run/page/ci.yaml"))
          .contains("app=cache", "192.0.2.0/24", "*.githubusercontent.com", "10.0.0.0/8");
    }
  }
}
