package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.assertRefused;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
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
      awaitOutput(host, DockerChecks.fetch("published", "web"), "web");
      assertThat(warnings(host)).doesNotContain("docker-defaults-ignored");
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
