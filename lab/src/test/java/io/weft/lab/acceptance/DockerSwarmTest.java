package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.assertRefused;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Weft on an engine that is also a Swarm node, as during a migration. */
@Tag("slow")
final class DockerSwarmTest {
  @Test
  void theGuidesStepsGiveSwarmsBridgeTheEnginesDefaults() throws IOException {
    List<String> guide = Files.readAllLines(Path.of("../docs/guides/docker.md"));
    String ids = line(guide, "ids=$(");
    String disconnect = line(guide, "docker network disconnect -f docker_gwbridge");
    try (DockerHosts hosts = DockerHosts.create("swarm", 1)) {
      Host host = hosts.host(1);
      host.startDocker("--ip=127.0.0.1");
      host.sh("docker swarm init --advertise-addr 192.0.2.1");
      awaitSwarmsSandbox(host);
      host.sh("weft init");
      host.startAgent();
      host.sh("weft network create blue");
      awaitOutput(host, "docker network inspect -f '{{.Driver}}' blue", "weft");
      serve(host, "web", "--network blue");
      eventually(() -> assertThat(warnings(host)).contains(disconnect));

      host.sh(ids + "; echo $ids >/run/ids; docker stop $ids; " + disconnect);
      eventually(() -> assertThat(warnings(host)).doesNotContain("docker-defaults-ignored"));
      host.stopDocker();
      host.startDocker("--ip=127.0.0.1");
      host.sh("docker start $(cat /run/ids)");

      awaitSwarmsSandbox(host);
      serve(host, "published", "--network blue -p 8080:80");
      awaitOutput(host, "curl -sSm3 127.0.0.1:8080", "published");
      assertRefused(hosts.router(), "curl -sSm3 192.0.2.1:8080", "connect");
      awaitOutput(host, fetch("published", "web"), "web");
      assertThat(warnings(host)).doesNotContain("docker-defaults-ignored");
    }
  }

  @Test
  void swarmsTasksShareTheBridgeButCannotReachWeftsContainers() throws IOException {
    try (DockerHosts hosts = DockerHosts.create("swarm", 1)) {
      Host host = hosts.host(1);
      host.startDocker();
      host.sh(
          "docker swarm init --advertise-addr 192.0.2.1; docker network create -d overlay --attachable tasks");
      hosts.startCluster();
      host.sh("weft network create blue");
      awaitOutput(host, "docker network inspect -f '{{.Driver}}' blue", "weft");
      serve(host, "web", "--network blue -p 8080:80");
      serve(host, "task", "--network tasks -p 8081:80");
      awaitOutput(hosts.router(), "curl -sSm3 192.0.2.1:8080 192.0.2.1:8081", "web\ntask");
      awaitOutput(host, fetch("web", "192.0.2.1:8081"), "task");
      awaitOutput(host, fetch("task", "192.0.2.1:8080"), "web");
      assertThat(host.succeeds(fetch("task", DockerRouterTest.outerAddress(host, "web"))))
          .isFalse();
      assertThat(host.succeeds(fetch("web", DockerRouterTest.outerAddress(host, "task"))))
          .isFalse();

      // Swarm's network needs Docker's own interface once Weft's has gone.
      host.sh("docker network connect tasks web");
      awaitOutput(host, fetch("web", "task"), "task");
      host.sh("docker network disconnect blue web");
      eventually(() -> host.sh("docker exec web ping -c1 -W2 192.0.2.254"));
    }
  }

  private static String line(List<String> guide, String start) {
    return guide.stream().filter(line -> line.startsWith(start)).findFirst().orElseThrow();
  }

  private static void awaitSwarmsSandbox(Host host) {
    awaitOutput(host, "docker network inspect docker_gwbridge | grep -c gateway_ingress-sbox", "1");
  }

  private static String warnings(Host host) {
    return String.valueOf(host.client().status().warnings());
  }
}
