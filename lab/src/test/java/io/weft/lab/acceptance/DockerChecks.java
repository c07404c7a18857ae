package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.EndpointView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Steps that the Docker tests share. */
final class DockerChecks {
  /** Serves the container's host name on port 80, and stops promptly. */
  static final String SERVER =
      " --stop-signal KILL busybox sh -c 'hostname >/tmp/index.html; exec httpd -f -h /tmp'";

  /** Flags that let a container run this machine's dynamically linked programs. */
  static final String HOST_PROGRAMS =
      "-v /usr:/usr:ro -v /lib:/lib:ro $(test ! -e /lib64 || echo -v /lib64:/lib64:ro)";

  /** Prints the dashboard's data. */
  static final String DASHBOARD =
      "curl -s localhost:7941/dashboard/state --oauth2-bearer $(weft dashboard | sed -n 's/.*#token=//p')";

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration MIN_POLL = Duration.ofMillis(200);
  private static final Duration MAX_POLL = Duration.ofSeconds(1);

  private DockerChecks() {}

  static void serve(Host host, String name, String flags) {
    host.sh("docker run -d --name %s --hostname %s %s%s".formatted(name, name, flags, SERVER));
  }

  /** A command that fetches {@code target} from inside a running container. */
  static String fetch(String container, String target) {
    return "docker exec %s timeout 5 wget -qO- http://%s".formatted(container, target);
  }

  static String address(Host host, String container) {
    return host.sh(
        "docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "
            + container);
  }

  static void createNetwork(DockerHosts hosts, String name, String flags) {
    hosts.host(1).sh("weft network create " + name + " " + flags);
    awaitNetwork(hosts, name);
  }

  static void awaitNetwork(DockerHosts hosts, String name) {
    for (Host host : List.of(hosts.host(1), hosts.host(2))) {
      awaitOutput(host, "docker network inspect -f '{{.Driver}}' " + name, "weft");
    }
  }

  /** Removes a policy if it exists, without the cost of the command line's JVM. */
  static void removePolicy(Host host, String name) {
    if (host.client().policies().policies().stream().anyMatch(p -> p.name().equals(name))) {
      host.client().removePolicy(name);
    }
  }

  /** The flag that hides the flows and gaps of a shared cluster's earlier users. */
  static String since(Instant start) {
    return " --since " + Duration.between(start, Instant.now()).toMillis() + "ms";
  }

  static List<String> names(Host host, String network) {
    return host.client().endpoints().endpoints().stream()
        .filter(e -> e.network().equals(network))
        .map(EndpointView::name)
        .toList();
  }

  static void awaitOutput(Host host, String script, String expected) {
    eventually(() -> assertThat(host.sh(script)).as(script).isEqualTo(expected));
  }

  static void assertRefused(Host host, String script, String... message) {
    WeftProcess.Outcome outcome = host.run(script);
    assertThat(outcome.code()).as(script).isNotZero();
    assertThat(outcome.err()).contains(message);
  }

  /** Removes all containers; no address or interface of theirs may remain. */
  static void assertCleanAfterRemoval(Host host) {
    host.sh("docker ps -aq | xargs -r docker rm -f");
    awaitOutput(host, "ip -o link | grep -E 'wf[de][0-9a-f]{11}' || true", "");
    eventually(() -> assertThat(storedEndpoints(host)).noneMatch(e -> e.contains("DOCKER")));
  }

  /** Replays the journal, which keeps its history for as long as a gateway lingers. */
  private static List<String> storedEndpoints(Host host) {
    Map<String, String> byId = new TreeMap<>();
    try {
      ObjectMapper json = new ObjectMapper();
      List<JsonNode> lines =
          json.readerFor(JsonNode.class)
              .<JsonNode>readValues(host.sh("cat /var/lib/weft/endpoints.json"))
              .readAll();
      assertThat(lines).anyMatch(line -> line.at("/update/endpoints").isArray());
      for (JsonNode line : lines) {
        line.at("/update/removed").forEach(id -> byId.remove(id.asString()));
        line.at("/update/endpoints")
            .forEach(e -> byId.put(e.required("id").asString(), e.toString()));
      }
    } catch (JacksonException e) {
      throw new AssertionError("the journal is being written", e);
    }
    return List.copyOf(byId.values());
  }

  static void eventually(Runnable assertion) {
    eventually(TIMEOUT, assertion);
  }

  static void eventually(Duration timeout, Runnable assertion) {
    long start = System.nanoTime();
    while (true) {
      try {
        assertion.run();
        return;
      } catch (AssertionError e) {
        if (System.nanoTime() - start > timeout.toNanos()) {
          throw e;
        }
        backOff(start);
      }
    }
  }

  /** {@link AcceptanceLab#until}, at the pace of {@link #eventually}. */
  static void until(String what, AcceptanceLab.Condition condition) throws Exception {
    long start = System.nanoTime();
    AcceptanceLab.until(
        what,
        () -> {
          boolean holds = condition.holds();
          if (!holds) {
            backOff(start);
          }
          return holds;
        });
  }

  /** Most attempts start a JVM or a Docker client, so a long wait must not poll at full rate. */
  private static void backOff(long startNanos) {
    long waited = System.nanoTime() - startNanos;
    LockSupport.parkNanos(Math.clamp(waited / 5, MIN_POLL.toNanos(), MAX_POLL.toNanos()));
  }
}
