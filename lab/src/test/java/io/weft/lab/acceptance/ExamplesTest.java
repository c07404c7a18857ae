package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Prerequisite;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the Compose files under examples/ as their README describes. */
@Tag("slow")
@SharedDockerPair.Use
final class ExamplesTest {
  private static final Path EXAMPLES = Path.of("../examples").toAbsolutePath();

  @Test
  void composeSpansTwoHosts(DockerHosts hosts) throws Exception {
    SharedHosts.createNetwork(hosts.host(1), "shop", "10.77.0.0/16", null);
    up(hosts.host(2), "shop", "compose/backend.yaml");
    up(hosts.host(1), "shop", "compose/frontend.yaml");
    until(
        "the frontend serves the backend's page",
        () ->
            hosts.router().run("curl -s -m 5 http://192.0.2.1:8080/").out().contains("hello from"));
  }

  @Test
  void hostModeNginxReachesAnApplicationOnlyThroughItsSidecar(DockerHosts hosts) throws Exception {
    Host edge = hosts.host(1);
    importImage(edge, "nginx", "stable");
    importImage(hosts.host(2), "haproxy", "lts");
    edge.sh(
        "weft network create apps --subnet 10.48.0.0/16 --reserve 10.48.255.0/24; weft expose apps");
    up(hosts.host(2), "apps", "sidecar/app.yaml");
    up(edge, "apps", "sidecar/edge.yaml");
    String request = "curl -sfi -m 5 http://192.0.2.1:8000/";
    until("nginx reaches the sidecar", () -> hosts.router().succeeds(request));
    assertThat(hosts.router().sh(request))
        .contains("Server: nginx", "via: 1.1 sidecar", "hello from");
    assertThat(edge.succeeds("curl -s -m 5 http://10.48.255.10:3000/")).isFalse();
  }

  private static void up(Host host, String network, String file) throws Exception {
    until("Docker has " + network, () -> host.succeeds("docker network inspect " + network));
    host.sh("docker compose -f " + EXAMPLES.resolve(file) + " up -d --pull never");
  }

  /** Stands in for the official image with this machine's build of the program. */
  static void importImage(Host host, String name, String tag) {
    host.sh(
        """
        cd "$(mktemp -d -p /run)"; mkdir -p bin tmp run var/log/nginx var/lib/nginx
        cp %1$s bin; cp --parents -L /etc/passwd /etc/group $(ldd %1$s | grep -o '/[^ ]*') .
        chmod 755 .; tar -c . | docker import - %2$s:%3$s
        """
            .formatted(new Prerequisite("docker").program(name), name, tag));
  }
}
