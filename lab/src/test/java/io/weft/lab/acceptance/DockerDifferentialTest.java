package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.createNetwork;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the same random commands on Weft networks across hosts 1 and 2, and on the bridges of host
 * 3, which has no agent. {@code -Ddifferential.seeds=1,2} and {@code -Ddifferential.steps=N} choose
 * them.
 */
@Tag("slow")
class DockerDifferentialTest {
  private static final int REFERENCE = 3;

  private final SoftAssertions softly = new SoftAssertions();

  @Test
  void containersResolveAndReachWhatTheyWouldOnBridges() throws IOException {
    try (DockerHosts hosts = DockerHosts.create("differential", 3)) {
      prepare(hosts);
      for (String seed : System.getProperty("differential.seeds", "1,2").split(",", -1)) {
        compare(hosts, Long.parseLong(seed));
        for (int host = 1; host <= REFERENCE; host++) {
          hosts.host(host).sh("docker ps -aq | xargs -r docker rm -f");
        }
      }
    }
    softly.assertAll();
  }

  private static void prepare(DockerHosts hosts) {
    Host one = hosts.host(1);
    one.sh("weft init");
    one.startAgent();
    hosts.host(2).sh("weft join 192.0.2.1:7940 --token " + one.sh("weft token create"));
    hosts.host(2).startAgent();
    for (int host = 1; host <= REFERENCE; host++) {
      hosts.host(host).startDocker();
    }
    for (String network : DockerOperations.SHARED) {
      String flags = network.equals(DockerOperations.INTERNAL) ? "--internal" : "";
      createNetwork(hosts, network, flags);
      hosts.host(REFERENCE).sh("docker network create " + flags + " " + network);
    }
    for (Host host : List.of(one, hosts.host(REFERENCE))) {
      host.sh("docker network create --subnet 10.200.0.0/24 " + DockerOperations.LOCAL);
    }
    hosts
        .router()
        .sh("mkdir /run/www; echo router >/run/www/index.html; busybox httpd -h /run/www");
  }

  private void compare(DockerHosts hosts, long seed) {
    DockerOperations operations = new DockerOperations(seed);
    Map<String, String> addresses = new TreeMap<>();
    StringBuilder history = new StringBuilder("seed " + seed);
    Set<String> seen = new TreeSet<>();
    for (int step = 0; step < Integer.getInteger("differential.steps", 20); step++) {
      DockerOperations.Operation operation = operations.next();
      history.append("\n").append(operation.command());
      hosts.host(REFERENCE).sh(operation.command());
      hosts.host(DockerOperations.weftHost(operation.slot())).sh(operation.command());
      DockerObservation bridge = new DockerObservation(hosts, _ -> REFERENCE);
      DockerObservation weft = new DockerObservation(hosts, DockerOperations::weftHost);
      String difference = difference(bridge, weft, seen);
      softly.assertThat(difference).as("%s", history.toString()).isEmpty();
      if (operation.command().startsWith("docker run")) {
        addresses.keySet().removeIf(endpoint -> endpoint.startsWith(operation.slot() + "@"));
      }
      weft.endpointsByAddress()
          .forEach(
              (ip, endpoint) -> {
                if (!endpoint.endsWith(DockerOperations.LOCAL)) {
                  softly
                      .assertThat(ip)
                      .as("%s after %s", endpoint, history)
                      .isEqualTo(addresses.computeIfAbsent(endpoint, _ -> ip));
                }
              });
    }
    assertThat(String.join("\n", seen))
        .as("the probes work")
        .contains("resolves", "reaches outside");
  }

  /** Retries while gossip catches up; only briefly once the test has failed. */
  private String difference(DockerObservation bridge, DockerObservation weft, Set<String> seen) {
    long deadline =
        System.nanoTime()
            + Duration.ofSeconds(softly.errorsCollected().isEmpty() ? 30 : 2).toNanos();
    while (true) {
      CompletableFuture<Set<String>> reference =
          CompletableFuture.supplyAsync(bridge::probe, Thread::startVirtualThread);
      Set<String> actual = weft.probe();
      Set<String> expected = reference.join();
      seen.addAll(expected);
      if (actual.equals(expected)) {
        return "";
      }
      if (System.nanoTime() - deadline > 0) {
        return "only on bridges: %s; only on Weft: %s"
            .formatted(without(expected, actual), without(actual, expected));
      }
    }
  }

  private static List<String> without(Set<String> facts, Set<String> others) {
    return facts.stream().filter(fact -> !others.contains(fact)).toList();
  }
}
