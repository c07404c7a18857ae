package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiClient;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.ExplainView;
import io.weft.node.api.view.PolicyVerdictView;
import io.weft.node.api.view.ReachView;
import io.weft.vxlan.desired.PortRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Generates containers and policies from a seed, sends real packets along every kind of path, and
 * compares them with both {@code explain} commands and the reach report.
 */
@Tag("ci")
@SharedDockerPair.Use
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PolicyDifferentialTest {
  private static final List<String> APPS = List.of("web", "db", "job");
  private static final List<String> PORTS = List.of("tcp/80", "tcp/8443", "udp/5000");
  private static final List<String> OUTSIDE =
      List.of("198.51.100.9", "203.0.113.9", "2001:db8:100::9");
  private static final List<String> CIDRS =
      List.of(
          "198.51.100.0/24",
          "203.0.113.9/32",
          "2001:db8:100::/48",
          "0.0.0.0/0",
          "10.0.0.0/8",
          "172.16.0.0/12");
  private static final List<String> MODES = List.of("hidden", "one");
  private static final String NAME = "site.test";
  private static final String SCRIPT =
      "python3 " + Path.of("src/test/resources/probes.py").toAbsolutePath();

  private DockerHosts hosts;
  private Random random;
  private List<EndpointView> known;
  private int sent;
  private int passed;

  /** {@code hostPort} is where it publishes the first of the ports, or 0. */
  private record Box(
      String name, int host, int hostPort, String flags, List<EndpointView> endpoints) {}

  /** A connection, which is open if any of its real attempts succeeds. */
  private record Probe(String from, String to, String port, Box subject, List<String> attempts) {}

  @BeforeAll
  void start(DockerHosts shared) throws Exception {
    hosts = shared;
    Internet internet = new Internet(hosts, "host-record=" + NAME + ",198.18.0.1");
    for (Host host : hosts.all()) {
      internet.connect(host);
      host.sh("cd /proc/sys/net/ipv6/conf/all; test -e force_forwarding || echo 1 >forwarding");
      host.sh(
          "docker import -c 'LABEL app=web' /run/busybox.tar labelled; docker network create plain");
      host.spawn("server", SCRIPT + " serve");
    }
    for (String mode : MODES) {
      DockerChecks.createNetwork(
          hosts,
          mode,
          "--subnet6 fd00:%d::/64 --docker-interfaces %s".formatted(MODES.indexOf(mode) + 1, mode));
    }
  }

  @Test
  void noVerdictDisagreesWithAPacket() {
    for (String mode : MODES) {
      compare(MODES.indexOf(mode), 3);
    }
    assertThat(passed).isBetween(sent / 10, sent * 9 / 10);
  }

  /** This seed has a rule for the range of Docker's bridges, whose addresses Docker masquerades. */
  @Test
  @Tag("slow")
  void theHostIsNotAdmittedByABridgesAddress() {
    compare(383_609_744, 4);
  }

  @Test
  @Tag("slow")
  void neitherDoesOneOfTenThousand() {
    long seed = Long.getLong("weft.seed", new Random().nextInt(1 << 30));
    List<String> failures = new ArrayList<>();
    long last = Long.getLong("weft.lastSeed", Long.MAX_VALUE);
    for (sent = 0; sent < 10_000 && failures.size() < 4 && seed <= last; seed++) {
      try {
        compare(seed, 4);
      } catch (AssertionError e) {
        failures.add(e.getMessage());
      }
    }
    assertThat(String.join("\n", failures)).isEmpty();
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void compare(long seed, int rounds) {
    random = new Random(seed * 0x9e3779b97f4a7c15L);
    String network = MODES.get((int) (seed % MODES.size()));
    String second = MODES.get((int) ((seed + 1) % MODES.size()));
    try {
      // Some containers start under a policy, and the others get one later.
      apply(network, second);
      List<Box> boxes = IntStream.range(0, 5).mapToObj(n -> run(n, network, second)).toList();
      known = boxes.stream().flatMap(box -> box.endpoints().stream()).toList();
      for (int round = 0; round < rounds; round++) {
        String policies = apply(network, second);
        List<Probe> probes = boxes.stream().flatMap(box -> probes(box, boxes)).toList();
        Set<Probe> open = new HashSet<>();
        // A policy reaches the kernels, and the labels that it selects the other host, a moment
        // later.
        DockerChecks.eventually(
            Duration.ofSeconds(15),
            () -> {
              open.clear();
              open.addAll(send(probes, boxes));
              assertThat(disagreements(probes, open))
                  .as(
                      "seed %d, %s%n%s",
                      seed,
                      boxes.stream().map(box -> box.name() + " " + box.flags()).toList(),
                      policies)
                  .isEmpty();
            });
        sent += probes.size();
        passed += open.size();
      }
    } finally {
      ApiClient admin = hosts.host(1).client();
      admin.policies().policies().forEach(policy -> admin.removePolicy(policy.name()));
      hosts.all().forEach(host -> host.sh("docker ps -aq | xargs -r docker rm -f"));
    }
  }

  private Box run(int n, String network, String second) {
    String name = "c" + n;
    int number = n == 4 ? 2 : 1;
    int port = random.nextInt(3) == 0 ? 0 : 7000 + 10 * n;
    String other = pick(List.of("", "", "plain", second));
    String flags =
        "--network %s %s %s"
            .formatted(
                network,
                port == 0
                    ? ""
                    : "-p %d:80 -p %s%d:8443 -p %d:5000/udp"
                        .formatted(port, pick(List.of("", "127.0.0.1:")), port + 1, port + 2),
                random.nextInt(5) == 0 ? "labelled" : "-l app=" + pick(APPS) + " busybox");
    Host host = hosts.host(number);
    host.sh(
        "docker create --stop-signal KILL --name %1$s %2$s sleep 1d; %3$s docker start %1$s"
            .formatted(
                name,
                flags,
                other.isEmpty() ? "" : "docker network connect %s %s;".formatted(other, name)));
    // The server ends with the container's processes.
    host.sh(DockerGatewayTest.in(name) + "-p " + SCRIPT + " serve --background");
    List<EndpointView> endpoints = new ArrayList<>();
    DockerChecks.eventually(() -> {
      endpoints.clear();
      hosts.host(1).client().endpoints().endpoints().stream()
          .filter(e -> e.name().equals(name))
          .forEach(endpoints::add);
      assertThat(endpoints).hasSize(other.equals(second) ? 2 : 1);
    });
    return new Box(name, number, port, flags + " " + other, endpoints);
  }

  private String apply(String network, String second) {
    List<String> policies = new ArrayList<>();
    for (int n = 0; n < 4; n++) {
      int directions = random.nextInt(4);
      policies.add(
          "{name: p%d, network: %s, select: %s%s%s}"
              .formatted(
                  n,
                  n == 3 ? second : network,
                  random.nextInt(6) == 0 ? "{}" : "{app: " + pick(APPS) + "}",
                  directions == 0 ? "" : ", allow: " + rules("from"),
                  directions > 1 ? "" : ", egress: " + rules("to")));
    }
    String file = String.join("\n---\n", policies);
    hosts.host(1).sh("weft policy apply - <<'END'\n" + file + "\nEND");
    return file;
  }

  private List<String> rules(String key) {
    return Stream.generate(
            () -> {
              String peer =
                  pick(
                      List.of(
                          key + ": {app: " + pick(APPS) + "}, ",
                          key + ": {app: " + pick(APPS) + "}, ",
                          key + ": host, ",
                          "cidr: '" + pick(CIDRS) + "', ",
                          "cidr: '" + pick(CIDRS) + "', ",
                          ""));
              return peer.isEmpty() || random.nextBoolean()
                  ? "{%sports: [%s]}"
                      .formatted(peer, random.nextInt(6) == 0 ? "udp/53" : pick(PORTS))
                  : "{" + peer + "}";
            })
        .limit(random.nextInt(4))
        .toList();
  }

  /** An attempt is the sender, its source address, the destination and the port. */
  private Stream<Probe> probes(Box box, List<Box> boxes) {
    List<Probe> probes = new ArrayList<>();
    String own = box.endpoints().getFirst().ip();
    String host4 = "192.0.2." + box.host();
    Host host = hosts.host(box.host());
    String listed = "ip -4 -o address show scope global | awk '{print $4}' | cut -d/ -f1";
    String inside = DockerGatewayTest.in(box.name());
    List<String> addresses =
        host.sh(
                inside
                    + listed
                    + "; docker network inspect docker_gwbridge -f \"{{(index .Containers \\\"$(docker inspect -f {{.Id}} %s)\\\").IPv4Address}}\" | cut -d/ -f1"
                        .formatted(box.name()))
            .lines()
            .filter(line -> line.matches("[0-9.]+"))
            .toList();
    // A verdict for the host leaves out its gateways in the networks that the container is not on.
    boolean onGateway = box.endpoints().stream().anyMatch(e -> e.network().equals("one"));
    List<String> sources =
        host.sh(listed).lines().filter(ip -> onGateway || !ip.startsWith("10.")).toList();
    List<String> ofHost =
        host.sh(listed + "; " + inside + "ip route show default | cut -d' ' -f3").lines().toList();
    for (String port : PORTS) {
      String published = port.substring(0, 4) + (box.hostPort() + PORTS.indexOf(port));
      for (Box other : boxes) {
        for (EndpointView from : box.endpoints()) {
          for (EndpointView to : other.endpoints()) {
            if (!box.equals(other) && from.network().equals(to.network())) {
              probes.add(
                  new Probe(
                      from.ip(),
                      to.ip(),
                      port,
                      box,
                      List.of(attempt(box.name(), "-", to.ip(), port))));
              probes.add(
                  new Probe(
                      from.ip6(),
                      to.ip6(),
                      port,
                      box,
                      List.of(attempt(box.name(), "-", to.ip6(), port))));
            }
          }
        }
      }
      List<String> fromHost = new ArrayList<>();
      for (String source : Stream.concat(Stream.of("-"), sources.stream()).toList()) {
        addresses.forEach(
            address -> fromHost.add(attempt("h" + box.host(), source, address, port)));
      }
      if (box.hostPort() != 0) {
        fromHost.add(attempt("h" + box.host(), "-", "127.0.0.1", published));
      }
      probes.add(new Probe("host", own, port, box, fromHost));
      for (String outside : OUTSIDE) {
        String entry = outside.contains(":") ? "2001:db8::" + box.host() : host4;
        if (box.hostPort() != 0) {
          probes.add(
              new Probe(
                  outside,
                  box.name(),
                  port,
                  box,
                  List.of(attempt("router", outside, entry, published))));
        }
        if (port.startsWith("tcp")) {
          probes.add(
              new Probe(
                  box.name(),
                  outside,
                  port,
                  box,
                  List.of(attempt(box.name(), "-", outside, port))));
        }
      }
      if (port.startsWith("tcp")) {
        probes.add(
            new Probe(
                own,
                "host",
                port,
                box,
                ofHost.stream().map(address -> attempt(box.name(), "-", address, port)).toList()));
      }
    }
    probes.add(
        new Probe(box.name(), NAME, "dns", box, List.of(attempt(box.name(), "-", NAME, "dns/53"))));
    return probes.stream();
  }

  private static String attempt(String sender, String source, String destination, String port) {
    return String.join(" ", sender, source, destination, port);
  }

  private Set<Probe> send(List<Probe> probes, List<Box> boxes) {
    Map<String, String> bySender =
        probes.stream()
            .flatMap(probe -> probe.attempts().stream())
            .collect(
                Collectors.groupingBy(
                    line -> line.substring(0, line.indexOf(' ')), Collectors.joining("\n")));
    List<CompletableFuture<String>> answers = new ArrayList<>();
    bySender.forEach((sender, lines) -> {
      Optional<Box> box = boxes.stream().filter(b -> b.name().equals(sender)).findFirst();
      Host host =
          sender.equals("router")
              ? hosts.router()
              : hosts.host(
                  box.map(Box::host).orElseGet(() -> Integer.parseInt(sender.substring(1))));
      String command =
          "%s%s send <<'END'\n%s\nEND"
              .formatted(box.isEmpty() ? "" : DockerGatewayTest.in(sender), SCRIPT, lines);
      answers.add(
          CompletableFuture.supplyAsync(() -> host.sh(command), Thread::startVirtualThread));
    });
    Set<String> answered =
        answers.stream().flatMap(lines -> lines.join().lines()).collect(Collectors.toSet());
    return probes.stream()
        .filter(probe -> probe.attempts().stream().anyMatch(answered::contains))
        .collect(Collectors.toSet());
  }

  private List<String> disagreements(List<Probe> probes, Set<Probe> open) {
    List<String> found = new ArrayList<>();
    Map<Box, ReachView> reports = new HashMap<>();
    for (Probe probe : probes) {
      ApiClient client = hosts.host(probe.subject().host()).client();
      String query = "?from=%s&to=%s&port=%s".formatted(probe.from(), probe.to(), probe.port());
      boolean real = open.contains(probe);
      String what = "%s %s, but ".formatted(query, real ? "passed" : "failed");
      if (!probe.port().equals("dns")) {
        PolicyVerdictView verdict =
            client.get("/v1/policy-verdict" + query, PolicyVerdictView.class);
        if (verdict.allowed() != real) {
          found.add(what + verdict);
        }
        // This command also probes the path, which takes longer.
        if (query.hashCode() % 8 == 0 || OUTSIDE.contains(probe.from())) {
          ExplainView walk = client.get("/v1/explain" + query, ExplainView.class);
          if (walk.ok() != real) {
            found.add(what + walk);
          }
        }
      }
      ReachView report =
          reports.computeIfAbsent(
              probe.subject(), box -> client.get("/v1/reach?name=" + box.name(), ReachView.class));
      if (report.connections().stream().anyMatch(row -> lists(row, probe)) != real) {
        found.add(what + "the report of " + probe.subject().name() + " disagrees");
      }
    }
    return found;
  }

  private boolean lists(ReachView.ReachAccess row, Probe probe) {
    boolean ipv6 = (probe.from() + probe.to()).contains(":");
    if (probe.port().equals("dns")) {
      return row.to().kind().equals("dns");
    }
    return !(ipv6 ? "ipv4" : "ipv6").equals(row.ip())
        && row.ports().stream()
            .anyMatch(text ->
                text.equals("all")
                    || (!text.startsWith("other")
                        && encloses(PortRange.parse(text), PortRange.parse(probe.port()))))
        && includes(
            row.from(),
            probe.from(),
            row.network(),
            OUTSIDE.contains(probe.to()) || probe.to().equals("host"))
        && includes(
            row.to(),
            probe.to(),
            row.network(),
            OUTSIDE.contains(probe.from()) || probe.from().equals("host"));
  }

  private static boolean encloses(PortRange range, PortRange port) {
    return range.protocol() == port.protocol()
        && range.first() <= port.first()
        && port.first() <= range.last();
  }

  private boolean includes(
      ReachView.ReachPeers peers, String end, String network, boolean anyNetwork) {
    if (OUTSIDE.contains(end)) {
      Predicate<String> covers = cidr -> IpPrefix.parse(cidr).contains(IpAddress.parse(end));
      return peers.kind().equals("outside")
          && peers.names().stream().anyMatch(covers)
          && peers.except().stream().noneMatch(covers);
    }
    return end.equals("host")
        ? peers.kind().equals("host")
        : peers.kind().equals("endpoints")
            && known.stream()
                .filter(e ->
                    List.of(e.name(), e.ip(), e.ip6()).contains(end)
                        && (anyNetwork || e.network().equals(network)))
                .anyMatch(e ->
                    peers.names().isEmpty()
                        ? !peers.except().contains(e.name())
                        : peers.names().contains(e.name()));
  }
}
