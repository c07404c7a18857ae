package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static io.weft.lab.acceptance.DockerGatewayTest.in;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Containers keep their connections in an upgrade, and return after a reboot. One is behind the
 * last release's router. The other gets its uplink while no agent runs, so this build must move it.
 */
@Tag("slow")
final class DockerRouterUpgradeTest {
  private static final List<String> NAMES = List.of("routed", "moved");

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
      for (String name : NAMES) {
        host.sh(released + " network create " + name);
        awaitOutput(host, "docker network inspect -f '{{.Driver}}' " + name, "weft");
        serve(
            host,
            name,
            "--restart always --network %s -p %d:80 -p 1%<d:7".formatted(name, port(name)));
      }
      host.sh("docker network create -d weft --ipam-driver weft stack");
      serve(host, "quiet", "--restart always --network stack");
      assertBehindTheRouter();
      openConnections("routed");
      // Docker removes the uplink of a container that has a bridge, and adds a new one afterwards.
      host.sh("docker network create plain; docker network connect plain moved");
      awaitOutput(host, "docker exec moved ls /sys/class/net | grep -c eth", "2");

      host.stopAgent();
      host.sh("timeout 100 docker network disconnect plain moved");
      assertThat(host.sh(in("moved") + "ip -o link show up | grep -c ' eth'")).isEqualTo("2");
      openConnections("moved");
      assertConnectionsCarry("before");
      host.startAgent();
      assertBehindTheRouter();
      assertConnectionsCarry("after");
      eventually(() ->
          assertThat(host.client().status().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED));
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

  private static int port(String name) {
    return 8080 + NAMES.indexOf(name);
  }

  /** Opens a connection from the container to the outside, and one to its published port. */
  private void openConnections(String name) {
    host.sh("docker exec -d %s nc -ll -p 7 -e cat".formatted(name));
    host.sh(
        "docker exec -d %s sh -c 'touch /in; tail -f /in | nc 192.0.2.254 7000 >/out'"
            .formatted(name));
    awaitOutput(host, "docker exec %s netstat -ltn | grep -c ':7 '".formatted(name), "1");
    outside.spawn(
        name,
        "sh -c 'cd /run; touch %s.in; tail -f %<s.in | busybox nc 192.0.2.1 1%d >%1$s.out'"
            .formatted(name, port(name)));
  }

  private void assertConnectionsCarry(String word) {
    for (String name : NAMES) {
      host.sh("docker exec %s sh -c 'echo %s >>/in'".formatted(name, word));
      outside.sh("echo %s >>/run/%s.in".formatted(word, name));
      awaitOutput(host, "docker exec %s tail -n1 /out".formatted(name), word);
      awaitOutput(outside, "tail -n1 /run/%s.out".formatted(name), word);
    }
  }

  private void assertBehindTheRouter() {
    for (String name : NAMES) {
      awaitOutput(host, in(name) + "ip -o link show up | grep -o 'eth[0-9]'", "eth0");
      awaitOutput(outside, "curl -sSm3 192.0.2.1:" + port(name), name);
      awaitOutput(host, fetch(name, "192.0.2.1:" + port("routed")), "routed");
    }
  }
}
