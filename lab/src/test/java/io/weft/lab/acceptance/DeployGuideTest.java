package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.testing.Prerequisite;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Runs docs/guides/deploy.md with real Compose, nginx and Traefik. */
@Tag("ci")
@SharedDockerPair.Use
@Timeout(1_800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DeployGuideTest {
  private static final int REPLACEMENTS = 20;
  private static final String IN_PAGE = "cd /run/page; ";

  /** The service's, nginx's and Traefik's. */
  private static final List<Integer> PORTS = List.of(8000, 80, 8090);

  /** Responds with its host name. It listens only after a second, and exits at once on SIGTERM. */
  private static final String APP =
      """
      printf 'FROM nginx:stable\\nCOPY --from=busybox /bin /bin\\nCOPY app.conf /\\n%s\\n' \
        'CMD ["sh", "-c", "sleep 1; exec nginx -c /app.conf"]' >Dockerfile
      echo 'daemon off; events {} http { access_log off; server { listen 8080; return 200 $hostname; } }' >app.conf
      DOCKER_BUILDKIT=0 docker build -q -t shop-app .
      """;

  private static @Nullable DockerHosts hosts;

  private static Host host(int number) {
    return Objects.requireNonNull(hosts).host(number);
  }

  @BeforeAll
  static void moveTheStack(DockerHosts shared) throws Exception {
    String traefik = Prometheus.TOOLS.program("traefik");
    var _ = new Prerequisite("docker").program("nginx");
    hosts = shared;
    ManualPage page = new ManualPage("guides/deploy.md");
    page.define("IMAGE", "shop-app");
    for (Host host : List.of(host(1), host(2))) {
      ExamplesTest.importImage(host, "nginx", "stable");
      host.sh("cd $(mktemp -d -p /run)\n" + APP);
      page.saveFiles(host);
    }
    // The image of nginx supplies the dynamic linker.
    host(1)
        .sh(
            """
            cd "$(mktemp -d -p /run)"; cp %s .
            echo 'FROM nginx:stable
            COPY traefik /bin' >Dockerfile
            DOCKER_BUILDKIT=0 docker build -q -t traefik:v3.7 .
            """
                .formatted(traefik));
    host(1).sh(IN_PAGE + "docker compose -f compose.yaml up -d --wait");
    until("the stack serves on its bridge", () -> serves(80));
    for (int step = 1; step <= 2; step++) {
      page.runStep(step, Map.of("h1", host(1), "h2", host(2)));
    }
    for (int port : PORTS) {
      until("port " + port + " serves", () -> serves(port));
    }
  }

  @AfterAll
  static void disableDiscovery() {
    if (hosts != null) {
      host(1).sh("weft discovery disable");
    }
  }

  private static boolean serves(int port) {
    return host(1).succeeds("curl -sf -m 2 http://192.0.2.1:" + port);
  }

  @Test
  @Order(1)
  void aDrainCoversEveryNetworkNameAndProxyAndNamesItsClients() throws Exception {
    Host two = host(2);
    String old = address(two);
    String other = address(host(1));
    assertThat(two.sh("weft endpoint inspect shop-app-1")).contains("ip: " + old);
    assertThat(two.sh("weft explain shop-app-1 shop-proxy-1 tcp/80")).contains("no problem found");
    host(1).sh("weft network create back");
    until("the network exists", () -> two.succeeds("docker network connect back shop-app-1"));
    host(1).sh("docker run -d --name client --network shop_default busybox");
    two.sh("docker run -d --name far --network back busybox");

    // Direct connections: one pooled, and on the other network one with half a request.
    hold(host(1), "client", old, "GET / HTTP/1.1\\r\\nHost: a\\r\\n\\r\\n");
    hold(two, "far", "shop-app-1", "GET / HTTP/1.1\\r\\n");
    Outcome busy = two.run("weft drain shop-app-1 --timeout 10s");
    assertThat(busy.code()).as(busy.toString()).isEqualTo(1);
    assertThat(busy.err()).contains("shop-app-1 is still used by far;");
    assertThat(host(1).sh("weft service backends app"))
        .containsPattern("far +\\S+ +h2 +1 +0 +shop-app-1")
        .containsPattern("client +\\S+ +h1 +0 +1 +shop-app-1");
    for (String name : List.of("tasks.app", "shop-app-1")) {
      assertThat(host(1).sh("docker exec client nslookup -type=a " + name + ".").lines())
          .contains("Address: " + other)
          .doesNotContain("Address: " + old);
    }

    two.sh("docker rm -f far");
    assertThat(two.sh("weft service drain app shop-app-1"))
        .containsPattern(old + " +h2 +drained")
        .containsPattern("client +\\S+ +h1 +0 +1");
    assertThat(two.run("weft undrain shop-app-1").err()).contains("weft service undrain app");
    two.sh("docker restart shop-app-1");
    until(
        "the drains end with the container",
        () -> two.sh("weft service backends app").matches("(?s).*" + old + " +h2 +healthy.*"));
  }

  @Test
  @Order(2)
  void aReplicaThatIsNotReadyIsNotInDnsAndPostponesADrain() throws Exception {
    Host one = host(1);
    String run = "docker run -d --network shop_default --network-alias job --name ";
    one.sh(run + "ready busybox");
    one.sh(
        run
            + "slow --health-cmd 'test -e /ok' --health-interval 200ms --health-start-period 1h busybox");
    String lookup =
        "docker run --rm --network shop_default busybox nslookup -type=a job. | grep -c '^Address: '";
    assertThat(one.sh(lookup)).isEqualTo("1");
    Outcome early = one.run("weft drain ready --timeout 1s");
    assertThat(early.code()).isEqualTo(1);
    assertThat(early.err()).contains("the remaining replica slow is not ready");
    assertThat(early.out()).contains("serving");

    one.sh("docker exec slow touch /ok");
    until("both resolve", () -> one.sh(lookup).equals("2"));
    one.sh("weft drain ready --timeout 0");
    until("one resolves", () -> one.sh(lookup).equals("1"));
    one.sh("weft undrain ready");
    until("both resolve again", () -> one.sh(lookup).equals("2"));
    assertThat(one.run("weft drain nobody").err()).contains("runs no container 'nobody'");
    one.sh("docker rm -f ready slow");
  }

  /** The three front ends share the replacements, which alternate between the hosts. */
  @Test
  @Tag("slow")
  @Order(3)
  void noRequestFailsInTwentyReplacementsBehindEachFrontEnd() throws Exception {
    DockerHosts cluster = Objects.requireNonNull(hosts);
    cluster.host(1).mountNetworkOf(cluster.router());
    ManualPage page = new ManualPage("guides/deploy.md");
    List<SteadyLoad> loads =
        PORTS.stream()
            .map(port -> new SteadyLoad(host(1).path("/run/h254.net"), "192.0.2.1", port))
            .toList();
    try {
      for (int done = 0; done < REPLACEMENTS; done += 2) {
        page.runStepOnce(3, Map.of("h1", host(1), "h2", host(2)));
      }
    } finally {
      loads.forEach(SteadyLoad::close);
      loads.forEach(System.out::println);
    }
    for (SteadyLoad load : loads) {
      assertThat(load.failures).as("%s", load).isEmpty();
      assertThat(load.bodies).as("the replicas that served %s", load).hasSize(REPLACEMENTS + 2);
    }
  }

  private static String address(Host host) {
    return host.sh(
        "docker inspect -f '{{.NetworkSettings.Networks.shop_default.IPAddress}}' shop-app-1");
  }

  private static void hold(Host host, String container, String server, String request) {
    host.sh(
        "docker exec -d %s sh -c '(printf \"%s\"; sleep 600) | nc %s 8080'"
            .formatted(container, request, server));
  }
}
