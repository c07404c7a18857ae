package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.Families;
import io.weft.lab.Lab;
import io.weft.lab.LabOptions;
import io.weft.lab.LabTopology;
import io.weft.lab.Ping;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.MemberView;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.api.view.NetworkView;
import io.weft.node.lifecycle.AgentProgram;
import io.weft.node.testing.Netns;
import io.weft.node.testing.Requests;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import io.weft.vxlan.driver.DataPlane;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/** A lab with real agents for one test class, under a name that no other run has. */
final class AcceptanceLab implements AutoCloseable {
  static final int MTU = 1500;
  private static final int PING_TIMEOUT_MILLIS = 500;
  private static final int PAYLOAD_BYTES = 56;
  private static final int POLL_MILLIS = 50;
  private static final int TIMEOUT_SECONDS = 60;

  /** Something attached, and the namespace it was put in. */
  record Attached(int host, EndpointView view, Path netns) {
    InetAddress address() {
      return InetAddress.ofLiteral(view.ip());
    }

    int mtu() {
      try (NetworkNamespace namespace = NetworkNamespace.open(netns)) {
        return namespace.call(() -> DataPlane.underlayMtu(address()));
      }
    }
  }

  /** What may throw anything. */
  interface Condition {
    boolean holds() throws Exception;
  }

  private final String name;
  private final int hosts;
  private final Lab lab;
  private final Map<Path, Ping> pings = new HashMap<>();

  private AcceptanceLab(String name, int hosts) {
    this.name = name;
    this.hosts = hosts;
    this.lab = new Lab(name, WeftProcess.PROGRAM);
  }

  /** Skips with the reason where namespaces cannot be made, or fails if they are required. */
  static void requireNamespaces() {
    Prerequisite.requireNetworkSetup();
    try {
      NetworkNamespace.createPrivate().close();
    } catch (MissingCapabilityException e) {
      throw Prerequisite.NETNS.missing(e.getMessage());
    }
  }

  /** A lab that is up, all agents alive. */
  static AcceptanceLab up(int hosts) throws IOException {
    return up(hosts, Families.DUAL);
  }

  static AcceptanceLab up(int hosts, Families underlay) throws IOException {
    return up(hosts, underlay, WeftProcess.PROGRAM);
  }

  /** The agents first run {@code program}; {@link #lab} restarts them with this build. */
  static AcceptanceLab up(int hosts, Families underlay, AgentProgram program) throws IOException {
    return up(hosts, underlay, program, false, LabTopology.FLAT);
  }

  static AcceptanceLab up(int hosts, LabTopology topology) throws IOException {
    return up(hosts, Families.DUAL, WeftProcess.PROGRAM, false, topology);
  }

  /** Each agent has a wall clock that can be set. */
  static AcceptanceLab withClocks(int hosts) throws IOException {
    Assumptions.assumeTrue(Lab.canHaveClocks(), "needs libfaketime");
    return up(hosts, Families.DUAL, WeftProcess.PROGRAM, true, LabTopology.FLAT);
  }

  private static AcceptanceLab up(
      int hosts, Families underlay, AgentProgram program, boolean clocks, LabTopology topology)
      throws IOException {
    requireNamespaces();
    String name = "acc-" + Integer.toHexString(ThreadLocalRandom.current().nextInt());
    AcceptanceLab made = new AcceptanceLab(name, hosts);
    made.lab
        .running(program)
        .up(
            new LabOptions(name, hosts, "auto", MTU, clocks, false, null, underlay, topology),
            (step, detail) -> {},
            false);
    return made;
  }

  String name() {
    return name;
  }

  Lab lab() {
    return lab;
  }

  int hosts() {
    return hosts;
  }

  ApiClient client(int host) {
    return new ApiClient(lab.socket(host));
  }

  /** Runs a command to its end that asks this host's agent. */
  Outcome weft(int host, String... args) throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(List.of(args));
    all.addAll(List.of("--socket", lab.socket(host).toString()));
    return WeftProcess.run(null, folder(), all);
  }

  /** Runs a command on a host whose agent is stopped. */
  Outcome offline(int host, String... args) throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(List.of(args));
    all.addAll(List.of("--config", config(host).toString()));
    try (NetworkNamespace namespace = hostNamespace(host)) {
      return WeftProcess.run(namespace, folder(), all);
    }
  }

  /** Where everything of this lab lies. */
  Path folder() {
    return hostFolder(1).resolveSibling(".").normalize();
  }

  /** Where a host's configuration, data and log lie. */
  Path hostFolder(int host) {
    return lab.socket(host).resolveSibling(".").normalize();
  }

  Path config(int host) {
    return hostFolder(host).resolve("weft.yaml");
  }

  Path data(int host) {
    return hostFolder(host).resolve("data");
  }

  NetworkNamespace hostNamespace(int host) {
    return NetworkNamespace.open(Path.of(lab.status().hosts().get(host - 1).netns()));
  }

  /** The router between all hosts: what passes here is what is on the wires. */
  NetworkNamespace wire() throws IOException {
    String holder = Files.readString(folder().resolve("holder")).strip();
    return NetworkNamespace.open(Path.of("/proc", holder, "ns", "net"));
  }

  /** Runs a shell script that must succeed on a host. */
  String sh(int host, String script) {
    try (NetworkNamespace namespace = hostNamespace(host)) {
      return Netns.sh(namespace, script);
    }
  }

  /** Has nft(8) do something on the router between the hosts. */
  void nftOnWire(String rules) throws IOException, InterruptedException {
    try (NetworkNamespace wire = wire()) {
      Process nft = wire.call(Programs.command("nft", rules).redirectErrorStream(true)::start);
      String said = new String(nft.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      Assertions.assertEquals(0, nft.waitFor(), said);
    }
  }

  NetworkView createNetwork(int host, String network, String subnet) {
    return client(host).createNetwork(NetworkCreation.overlay(network, subnet, null));
  }

  /** Attaches in a fresh namespace on that host, once the host knows of the network. */
  Attached attach(int host, String network, String endpoint) throws Exception {
    return attach(host, network, endpoint, Map.of());
  }

  Attached attach(int host, String network, String endpoint, Map<String, String> labels)
      throws Exception {
    until(
        "host " + host + " knows " + network,
        () -> client(host).networks().networks().stream().anyMatch(n -> n.name().equals(network)));
    Path netns = lab.newEndpointNamespace();
    EndpointView view =
        client(host)
            .attach(
                Requests.attach(network, netns.toString(), null, endpoint, new TreeMap<>(labels)));
    return new Attached(host, view, netns);
  }

  /** Sends one ping, and waits long enough that only its loss fails the test. */
  void assertPings(Attached from, Attached to) {
    if (!pings(from, to, TIMEOUT_SECONDS * 1_000)) {
      throw new AssertionError(from.view().name() + " got no reply from " + to.view().name());
    }
  }

  /** Sends one ping with a short timeout, for polling or an expected drop. */
  boolean pings(Attached from, Attached to) {
    return pings(from, to, PING_TIMEOUT_MILLIS);
  }

  private boolean pings(Attached from, Attached to, int timeoutMillis) {
    Ping ping =
        pings.computeIfAbsent(
            from.netns(),
            path -> {
              try (NetworkNamespace namespace = NetworkNamespace.open(path)) {
                return new Ping(namespace);
              }
            });
    return ping.once(to.address(), PAYLOAD_BYTES, timeoutMillis).isPresent();
  }

  /** Waits until each of these reaches each other (INV-NET-1). */
  void untilAllPing(List<Attached> endpoints) throws Exception {
    for (Attached from : endpoints) {
      for (Attached to : endpoints) {
        if (!from.equals(to) && from.view().network().equals(to.view().network())) {
          until(from.view().name() + " reaches " + to.view().name(), () -> pings(from, to));
        }
      }
    }
  }

  /** What a host believes of another, by name. */
  String stateOf(int observer, int host) {
    return client(observer).members().members().stream()
        .filter(member -> member.name().equals("host" + host))
        .map(MemberView::state)
        .findFirst()
        .orElse("unknown");
  }

  /** Waits until every one of these hosts sees every other alive. */
  void untilAllAlive() throws Exception {
    for (int observer = 1; observer <= hosts; observer++) {
      for (int host = 1; host <= hosts; host++) {
        untilState(observer, host, "alive");
      }
    }
  }

  /** Voters join one after the other, some time after their hosts are alive. */
  void untilVoters(int count) throws Exception {
    for (int host = 1; host <= hosts; host++) {
      ApiClient asked = client(host);
      until(
          "host " + host + " knows of " + count + " voters and their leader",
          () -> {
            var voters = asked.voters();
            return voters.voters().size() == count && voters.leader() != null;
          });
    }
  }

  void untilState(int observer, int host, String state) throws Exception {
    until(
        "host " + observer + " holds host " + host + " " + state,
        () -> stateOf(observer, host).equals(state));
  }

  /** The kinds of events that a host has had about a host of that name, in order. */
  List<String> eventsAbout(int observer, int host) {
    List<String> types = new ArrayList<>();
    client(observer)
        .events(0)
        .events()
        .forEach(event -> {
          if (event.subject().equals("host" + host)) {
            types.add(event.type());
          }
        });
    return types;
  }

  /** Polls; what is thrown on the way counts as "not yet", and is told when time is up. */
  static void until(String what, Condition condition) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    Exception last = null;
    while (true) {
      try {
        if (condition.holds()) {
          return;
        }
        last = null;
      } catch (ApiException e) {
        last = e;
      }
      if (System.nanoTime() > deadline) {
        throw new AssertionError("not within " + TIMEOUT_SECONDS + " s: " + what, last);
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  /** Removes all of it; what was left over is said by {@link #down}. */
  @Override
  public void close() throws IOException {
    pings.values().forEach(Ping::close);
    pings.clear();
    lab.down();
  }

  /** Takes the lab down and sees that nothing of it is left on this machine. */
  void down() throws Exception {
    pings.values().forEach(Ping::close);
    pings.clear();
    Path folder = folder();
    assertThat(lab.down()).isTrue();
    assertThat(folder).doesNotExist();
    assertThat(boundNames()).noneMatch(file -> file.contains(name));
    until("no process carries the lab's folder", () -> processes(folder).isEmpty());
  }

  private static List<String> boundNames() throws IOException {
    Path bound = Path.of("/run/netns");
    if (!Files.isDirectory(bound)) {
      return List.of();
    }
    try (var files = Files.list(bound)) {
      return files.map(Path::toString).toList();
    }
  }

  /** The processes that have this folder in their command line or environment. */
  static List<String> processes(Path folder) throws IOException {
    List<String> found = new ArrayList<>();
    try (var all = Files.list(Path.of("/proc"))) {
      for (Path process : all.toList()) {
        String pid = process.getFileName().toString();
        if (Character.isDigit(pid.charAt(0))
            && Long.parseLong(pid) != ProcessHandle.current().pid()
            && (text(process.resolve("environ")) + text(process.resolve("cmdline")))
                .contains(folder.toString())) {
          found.add(pid);
        }
      }
    }
    return found;
  }

  private static String text(Path file) {
    try {
      return new String(Files.readAllBytes(file), java.nio.charset.StandardCharsets.UTF_8);
    } catch (IOException e) {
      // Gone meanwhile, or another user's.
      return "";
    }
  }
}
