package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.Lab;
import io.weft.lab.Partition;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiClient;
import io.weft.node.api.view.TopologyView;
import io.weft.node.cli.WeftMain;
import io.weft.node.lifecycle.AgentProgram;
import io.weft.simulator.network.NatProfile;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import io.weft.simulator.whatif.Analysis;
import io.weft.simulator.whatif.Impact;
import io.weft.simulator.whatif.Outage;
import io.weft.simulator.whatif.Prediction;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/** Compares what-if's predictions with the same losses in a lab. Durations are only printed. */
@Tag("slow")
final class WhatIfLabTest {
  private static final List<Integer> HOSTS = List.of(1, 2, 3, 4, 5);
  private static final int PORT = 8080;

  private final String name = "whatif" + ProcessHandle.current().pid();
  private final Lab lab = new Lab(name, AgentProgram.ofThisProcess(WeftMain.class.getName()));
  private final Map<Integer, NetworkNamespace> namespaces = new TreeMap<>();
  private final Map<String, InetSocketAddress> addresses = new TreeMap<>();
  private final List<AutoCloseable> open = new ArrayList<>();

  @TempDir Path directory;

  @AfterEach
  void down() throws Exception {
    try {
      for (AutoCloseable each : open.reversed()) {
        each.close();
      }
    } finally {
      lab.down();
    }
  }

  @Test
  void whatIsPredictedToStayDownDoesAndTheRestRecovers() throws Exception {
    Needs.netns();
    Needs.bridgeFirewall();
    build();
    awaitWorking(probes(HOSTS));
    String yaml = on(1, "sim snapshot");
    System.out.println(yaml);
    assertThat(yaml)
        .doesNotContain("hunter2", "192.168.", new ApiClient(lab.socket(1)).status().node());
    Scenario scenario = ((ScenarioResult.Valid) Scenarios.parse("lab.yaml", yaml)).scenario();
    assertThat(scenario.nats()).extracting(NatProfile::randomPorts).containsExactly(true, false);
    assertThat(scenario.config()).containsEntry("gossip.refutationHold", "0s");
    weft("sim run " + Files.writeString(directory.resolve("lab.yaml"), yaml));

    assertThat(compare("host:host1")).isEmpty();
    assertThat(compare("region:us"))
        .contains("db [host1]")
        .allMatch(probe -> probe.startsWith("db"));
    assertThat(compare("zone:eu/a")).contains("pair [host4, host5]", "write [host3]");
  }

  /** Hosts 4 and 5 need a relay, and only 1 and 2 are willing. */
  private void build() throws IOException {
    weft(
        "lab up --name "
            + name
            + " --hosts 5 --nat 4:random --nat 5 --set 3:relay.enabled=false"
            + " --label 1,2:region=eu --label 1,2:zone=a --label 3:region=us --label 1:password=hunter2"
            + " --set 1,2,3,4,5:gossip.refutationHold=0s");
    on(1, "voters set host1 host2 host3");
    on(1, "network create shop_default");
    for (int host : HOSTS) {
      Path path = lab.newEndpointNamespace();
      String labels =
          (host == 1 || host == 3 ? " --label web=hunter2" : "")
              + (host == 3 ? " --label db=yes" : "");
      remember("host" + host, on(host, "attach shop_default -o json --netns " + path + labels));
      NetworkNamespace namespace = NetworkNamespace.open(path);
      namespaces.put(host, namespace);
      open.add(namespace);
      ServerSocket server = namespace.call(() -> new ServerSocket(PORT));
      open.add(server);
      Thread.ofPlatform().daemon().start(() -> serve(server));
    }
    String create = "service create %s -o json --network shop_default --select %s --port " + PORT;
    remember("web", on(1, create.formatted("web", "web=hunter2")));
    remember("db", on(1, create.formatted("db", "db=yes")));
  }

  private void remember(String target, String json) throws IOException {
    addresses.put(
        target,
        new InetSocketAddress(
            InetAddress.ofLiteral(new ObjectMapper().readTree(json).get("ip").asString()), PORT));
  }

  private static void serve(ServerSocket server) {
    try {
      while (true) {
        server.accept().close();
      }
    } catch (IOException _) {
      // The test has closed it.
    }
  }

  /** Returns what stayed down. To the survivors, a host that is cut off looks powered off. */
  private Set<String> compare(String loss) throws Exception {
    lab.heal();
    Map<String, LabProbe> before = probes(HOSTS);
    awaitWorking(before);
    await(() ->
        new ApiClient(lab.socket(1))
            .get("/v1/topology", TopologyView.class).hosts().stream()
                .filter(host -> !host.present() || !host.unreachable().isEmpty())
                .toList());
    Prediction prediction =
        new ObjectMapper()
            .readValue(on(1, "sim what-if --jobs 1 -o json --only " + loss), Analysis.class)
            .predictions()
            .getFirst();
    List<Integer> survivors =
        HOSTS.stream().filter(host -> !prediction.loss().hosts().contains("host" + host)).toList();
    Map<String, Outage> predicted = outages(prediction.impact(), survivors);
    Set<String> down = new TreeSet<>(predicted.keySet());
    down.removeIf(probe -> !predicted.get(probe).permanent());

    lab.partition(new Partition(List.of(Set.copyOf(survivors)), false, null));
    Map<String, LabProbe> probes = probes(survivors);
    // Gives what should stay down the chance to recover.
    Thread.sleep(Duration.ofSeconds(down.isEmpty() ? 0 : 20));
    Map<String, LabProbe> recovering = new TreeMap<>(probes);
    recovering.keySet().removeAll(down);
    awaitWorking(recovering);
    probes.forEach((key, probe) ->
        System.out.printf(
            "%-12s %-22s predicted %-7s lab %s%n",
            loss,
            key,
            predicted.containsKey(key) ? predicted.get(key).duration() : "ok",
            new Outage(List.of(), probe.seconds(), probe.neverWorked()).duration()));
    assertThat(probes.keySet())
        .as(loss)
        .filteredOn(key -> probes.get(key).neverWorked())
        .containsExactlyElementsOf(down);
    return down;
  }

  private static Map<String, Outage> outages(Impact impact, List<Integer> survivors) {
    Map<String, Outage> outages = new TreeMap<>();
    impact.writes().forEach(outage -> outages.put("write " + outage.hosts(), outage));
    impact.pairs().forEach(outage -> outages.put("pair " + outage.hosts(), outage));
    for (Impact.ServiceImpact service : impact.services()) {
      if (service.backendHostsLeft() == 0) {
        survivors.forEach(
            host -> outages.put(service.name() + " [host" + host + "]", service.worst()));
      } else {
        service
            .clients()
            .forEach(outage -> outages.put(service.name() + " " + outage.hosts(), outage));
      }
    }
    return outages;
  }

  /** Replaces the running probes. */
  private Map<String, LabProbe> probes(List<Integer> hosts) {
    open.stream()
        .filter(LabProbe.class::isInstance)
        .map(LabProbe.class::cast)
        .forEach(LabProbe::close);
    Map<String, LabProbe> probes = new TreeMap<>();
    for (int host : hosts) {
      probes.put("write [host" + host + "]", LabProbe.writing(new ApiClient(lab.socket(host))));
      for (String service : List.of("web", "db")) {
        probes.put(
            service + " [host" + host + "]",
            LabProbe.connecting(namespaces.get(host), addresses.get(service)));
      }
      for (int peer : hosts.subList(hosts.indexOf(host) + 1, hosts.size())) {
        probes.put(
            "pair [host%d, host%d]".formatted(host, peer),
            LabProbe.connecting(namespaces.get(host), addresses.get("host" + peer)));
      }
    }
    open.addAll(probes.values());
    return probes;
  }

  private static void awaitWorking(Map<String, LabProbe> probes) throws InterruptedException {
    await(() -> probes.keySet().stream().filter(key -> !probes.get(key).works()).toList());
  }

  private static void await(Supplier<List<?>> broken) throws InterruptedException {
    List<?> left = broken.get();
    for (int i = 0; i < 480 && !left.isEmpty(); i++) {
      Thread.sleep(250);
      left = broken.get();
    }
    assertThat(left).as("still broken").isEmpty();
  }

  private String on(int host, String line) {
    return weft(line + " --socket " + lab.socket(host));
  }

  private static String weft(String line) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code = WeftMain.run(new PrintWriter(out), new PrintWriter(err), line.split(" ", -1));
    assertThat(code).as("%s: %s%s", line, out, err).isZero();
    return out.toString();
  }
}
