package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.createNetwork;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.ServiceView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the same random commands and engine restarts on Weft networks across hosts 1 and 2, and on
 * the bridges of host 3, which has no agent. The properties {@code differential.*} are:
 *
 * <ul>
 *   <li>{@code seeds}, such as 1,2, and the {@code steps} of each;
 *   <li>{@code minutes}, to continue with the following seeds for that long;
 *   <li>{@code upgrade}, an absolute directory of {@code testing/docker/fetch}, to switch to that
 *       engine after half of that time.
 * </ul>
 */
@Tag("slow")
class DockerDifferentialTest {
  private static final int REFERENCE = 3;

  private final SoftAssertions softly = new SoftAssertions();
  private final Set<String> seen = new TreeSet<>();
  private final long startNanos = System.nanoTime();
  private final long runNanos =
      Duration.ofMinutes(Long.getLong("differential.minutes", 0)).toNanos();
  private String upgrade = System.getProperty("differential.upgrade", "");

  @Test
  void containersResolveAndReachWhatTheyWouldOnBridges() throws IOException {
    try (DockerHosts hosts = DockerHosts.create("differential", 3)) {
      softly.setAfterAssertionErrorCollected(error -> System.out.println(error.getMessage()));
      prepare(hosts);
      long seed = 0;
      for (String given : System.getProperty("differential.seeds", "1,2").split(",", -1)) {
        seed = Long.parseLong(given);
        compare(hosts, seed);
      }
      while (System.nanoTime() - startNanos < runNanos && softly.errorsCollected().isEmpty()) {
        compare(hosts, ++seed);
      }
    }
    softly.assertAll();
    assertThat(String.join("\n", seen))
        .as("the probes work")
        .contains("resolves", "reaches outside", "reaches service", " names ")
        .contains(
            "with hosts", "with interface", "with route default", "with name ID.", "with reverse");
  }

  private static void prepare(DockerHosts hosts) {
    Host one = hosts.host(1);
    one.sh("weft init");
    one.startAgent();
    hosts.host(2).sh("weft join 192.0.2.1:7940 --token " + one.sh("weft token create"));
    hosts.host(2).startAgent();
    onEachHost(host -> hosts.host(host).startDocker());
    List<String> networks = new ArrayList<>(DockerOperations.SHARED);
    networks.add(DockerOperations.LOCAL);
    String script = StartReport.script(DockerOperations.NAMES, networks);
    onEachHost(host -> hosts.host(host).sh("echo '" + script + "' >" + DockerOperations.START));
    for (String network : DockerOperations.SHARED) {
      String flags = network.equals(DockerOperations.INTERNAL) ? "--internal" : "";
      createNetwork(hosts, network, flags);
      hosts.host(REFERENCE).sh("docker network create " + flags + " " + network);
    }
    DockerOperations.WITH_SERVICES.forEach(
        network -> one.sh("weft network update --label-services " + network));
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
    int steps = Integer.getInteger("differential.steps", 20);
    for (int step = 0; step < steps; step++) {
      if (step == steps / 2
          && !upgrade.isEmpty()
          && System.nanoTime() - startNanos > runNanos / 2) {
        history.append("\nupgrade");
        upgradeEngines(hosts);
        assertSame(hosts, history);
        addresses.clear();
      }
      DockerOperations.Operation operation = operations.next();
      history.append("\n").append(operation);
      System.out.printf(
          "%d s, seed %d: %s%n",
          Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(), seed, operation);
      switch (operation) {
        case DockerOperations.Command(int slot, String script) -> {
          hosts.host(REFERENCE).sh(script);
          hosts.host(DockerOperations.weftHost(slot)).sh(script);
          if (script.startsWith("docker run")) {
            addresses.keySet().removeIf(endpoint -> endpoint.startsWith(slot + "@"));
          }
        }
        case DockerOperations.Restart(EngineRestart how, boolean liveRestore) -> {
          restartEngines(hosts, how, liveRestore);
          addresses.clear(); // containers that start together may exchange them
        }
      }
      assertSame(hosts, history)
          .endpointsByAddress()
          .forEach((ip, endpoint) -> {
            if (!endpoint.endsWith(DockerOperations.LOCAL)) {
              softly
                  .assertThat(ip)
                  .as("%s after %s", endpoint, history)
                  .isEqualTo(addresses.computeIfAbsent(endpoint, _ -> ip));
            }
          });
    }
    onEachHost(host ->
        hosts
            .host(host)
            .sh("docker ps -aq | xargs -r docker rm -f; rm -rf " + DockerOperations.SICK));
  }

  /** Returns what was observed on Weft. */
  private DockerObservation assertSame(DockerHosts hosts, CharSequence history) {
    DockerObservation bridge = new DockerObservation(hosts, _ -> REFERENCE);
    DockerObservation weft = new DockerObservation(hosts, DockerOperations::weftHost);
    String difference = difference(bridge, weft, hosts.host(1));
    softly.assertThat(difference).as("%s", history.toString()).isEmpty();
    return weft;
  }

  /** Docker does not support live restore across major versions. */
  private void upgradeEngines(DockerHosts hosts) {
    System.out.println("upgrading to " + upgrade);
    restartEngines(hosts, EngineRestart.GRACEFUL, false);
    hosts.useEngine(upgrade);
    restartEngines(hosts, EngineRestart.GRACEFUL, false);
    upgrade = "";
  }

  private static void restartEngines(DockerHosts hosts, EngineRestart how, boolean liveRestore) {
    onEachHost(host -> how.run(hosts.host(host), host != REFERENCE, liveRestore));
  }

  private static void onEachHost(IntConsumer task) {
    IntStream.rangeClosed(1, REFERENCE)
        .mapToObj(
            host -> CompletableFuture.runAsync(() -> task.accept(host), Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private static Map<String, String> networkByService(Host host) {
    return host.client().services().services().stream()
        .collect(Collectors.toMap(ServiceView::name, ServiceView::network));
  }

  /** Retries while gossip catches up; only briefly once the test has failed. */
  private String difference(DockerObservation bridge, DockerObservation weft, Host voter) {
    // A service lingers on its former network.
    int seconds = weft.hasMovingService(networkByService(voter)) ? 70 : 30;
    long deadline =
        System.nanoTime()
            + Duration.ofSeconds(softly.errorsCollected().isEmpty() ? seconds : 2).toNanos();
    while (true) {
      CompletableFuture<Set<String>> reference =
          CompletableFuture.supplyAsync(bridge::probe, Thread::startVirtualThread);
      Set<String> actual = weft.probe();
      Set<String> expected =
          reference.join().stream()
              .map(weft::withoutUnhealthy)
              .collect(Collectors.toCollection(TreeSet::new));
      // A disconnect makes Docker move the ports even to an internal bridge. Weft must close them.
      expected.removeIf(bridge::exposesInternalContainer);
      expected.addAll(weft.expectedServices(networkByService(voter)));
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
