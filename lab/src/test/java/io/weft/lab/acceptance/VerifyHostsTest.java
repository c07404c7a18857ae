package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static io.weft.lab.acceptance.VerifyRig.failures;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.lab.acceptance.VerifyRig.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code weft verify} on a confined Docker host. */
@Tag("slow")
final class VerifyHostsTest {
  @Test
  void oneHostPassesWithTheUnitsCapabilitiesAndDockerSeesNoNetwork() throws Exception {
    String capabilities =
        Files.readAllLines(Path.of("../node/src/main/packaging/systemd/weft.service")).stream()
            .filter(line -> line.startsWith("CapabilityBoundingSet="))
            .map(line ->
                line.substring(line.indexOf('='))
                    .replaceAll(".CAP_", ",+")
                    .toLowerCase(Locale.ROOT))
            .collect(Collectors.joining());
    try (DockerHosts hosts = DockerHosts.create("verify", 1)) {
      Host host = hosts.host(1);
      host.startDocker();
      host.sh("weft init");
      host.spawn(
          "agent", "setpriv --no-new-privs --bounding-set -all" + capabilities + " weft agent");
      until("it leads", () -> host.client().voters().leader() != null);
      SharedHosts.createNetwork(host, "first", "10.50.0.0/16", null);

      host.sh(
          "nft 'table bridge hold { chain c { type filter hook forward priority 0; udp dport 8001 drop; }; }'");
      Run run = Run.start(host.client(), 120);
      run.untilRunning("small-packet");
      SharedHosts.createNetwork(host, "zebra", "10.51.0.0/16", null);
      until(
          "Docker has a later network",
          () -> !run.poll(0).done() && host.sh("docker network ls").contains("zebra"));
      assertThat(host.sh("docker network ls")).doesNotContain("verify");
      host.sh("nft delete table bridge hold");

      assertThat(failures(run.result())).isEmpty();
      assertThat(run.result().ok()).isTrue();
      assertThat(host.log("agent").lines())
          .filteredOn(line -> line.matches(".*(WARN|ERROR).*"))
          .noneMatch(line -> line.matches(".*(verify|service|dns|policy|endpoint).*"));
    }
  }
}
