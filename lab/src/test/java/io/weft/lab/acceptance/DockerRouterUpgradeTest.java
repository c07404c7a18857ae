package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static io.weft.lab.acceptance.DockerGatewayTest.in;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Running containers of the last release's modes move behind the router, and return after a reboot.
 */
@Tag("slow")
final class DockerRouterUpgradeTest {
  private static final List<String> MODES = List.of("hidden", "two", "auto");

  private Host host;
  private Host outside;

  @Test
  void runningContainersKeepTheirConnectionsAndPorts() throws IOException {
    String released = System.getenv().getOrDefault("WEFT_RELEASED", "");
    new Prerequisite("released")
        .require(!released.isEmpty(), "set WEFT_RELEASED to the output of .ci/build-release");
    try (DockerHosts hosts = DockerHosts.create("router-upgrade", 1)) {
      host = hosts.host(1);
      outside = hosts.router();
      outside.spawn("echo", "busybox nc -ll -p 7000 -e cat");
      host.sh(released + " init");
      host.spawn("agent", released + " agent");
      host.startDocker();
      eventually(() -> assertThat(host.sh(released + " status")).containsPattern("state +alive"));
      for (String mode : MODES) {
        host.sh(released + " network create %1$s --docker-interfaces %1$s".formatted(mode));
        awaitOutput(host, "docker network inspect -f '{{.Driver}}' " + mode, "weft");
        serve(
            host,
            mode,
            "--restart always --network %s -p %d:80 -p 1%<d:7".formatted(mode, port(mode)));
        host.sh("docker exec -d %s nc -ll -p 7 -e cat".formatted(mode));
        host.sh(
            "docker exec -d %s sh -c 'touch /in; tail -f /in | nc 192.0.2.254 7000 >/out'"
                .formatted(mode));
        awaitOutput(host, "docker exec %s netstat -ltn | grep -c ':7 '".formatted(mode), "1");
        outside.spawn(
            mode,
            "sh -c 'cd /run; touch %s.in; tail -f %<s.in | busybox nc 192.0.2.1 1%d >%1$s.out'"
                .formatted(mode, port(mode)));
      }
      host.sh("docker network create -d weft --ipam-driver weft -o docker-interfaces=auto stack");
      serve(host, "quiet", "--restart always --network stack");
      assertConnectionsCarry("before");

      host.stopAgent();
      host.startAgent();
      assertBehindTheRouter();
      assertConnectionsCarry("after");
      eventually(() -> assertThat(host.client().status().featureLevel()).isEqualTo(7));
      assertThat(host.sh("weft export"))
          .doesNotContain("docker-interfaces: auto", "docker-interfaces: two");
      host.sh("docker exec quiet ping -c1 -W10 192.0.2.254");
      eventually(() -> assertThat(host.client().status().warnings()).isEmpty());

      host.sh("weft down");
      assertThat(host.sh("ip -o link; iptables -S; cat /proc/mounts"))
          .doesNotContain("wfu0", "weft-router", ".router");
      host.startAgent();
      assertBehindTheRouter();

      host.reboot();
      host.startAgent();
      host.startDocker();
      assertBehindTheRouter();
      eventually(() -> host.sh("docker exec quiet ping -c1 -W2 192.0.2.254"));
    }
  }

  private static int port(String mode) {
    return 8080 + MODES.indexOf(mode);
  }

  private void assertConnectionsCarry(String word) {
    for (String mode : MODES) {
      host.sh("docker exec %s sh -c 'echo %s >>/in'".formatted(mode, word));
      outside.sh("echo %s >>/run/%s.in".formatted(word, mode));
      awaitOutput(host, "docker exec %s tail -n1 /out".formatted(mode), word);
      awaitOutput(outside, "tail -n1 /run/%s.out".formatted(mode), word);
    }
  }

  private void assertBehindTheRouter() {
    for (String mode : MODES) {
      awaitOutput(host, in(mode) + "ip -o link show up | grep -o 'eth[0-9]'", "eth0");
      assertThat(host.sh(in(mode) + "nft list tables")).doesNotContain("weft-uplink");
      awaitOutput(outside, "curl -sSm3 192.0.2.1:" + port(mode), mode);
      awaitOutput(host, fetch(mode, "192.0.2.1:" + port("hidden")), "hidden");
    }
  }
}
