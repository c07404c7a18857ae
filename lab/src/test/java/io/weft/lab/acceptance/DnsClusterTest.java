package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.Partition;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.testing.Dig;
import io.weft.node.testing.Netns;
import io.weft.node.testing.Requests;
import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Names across real agents. No query here goes to the host's own servers. */
@Tag("netns")
@Tag("ci")
final class DnsClusterTest {
  private static AcceptanceLab lab;
  private static Attached one;
  private static Attached two;
  private final List<Process> processes = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    Programs.require("dig");
    lab = AcceptanceLab.up(2);
    lab.createNetwork(1, "blue", "10.40.0.0/16");
    lab.createNetwork(1, "red", "10.41.0.0/16");
    one = attach(1, "blue", "one", "web");
    two = attach(2, "blue", "two", "web");
  }

  @AfterAll
  static void stop() throws Exception {
    if (lab != null) {
      lab.close();
    }
  }

  @AfterEach
  void stopProcesses() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  @BeforeEach
  void awaitBothReplicas() throws Exception {
    awaitReplicas(one, one, two);
    awaitReplicas(two, one, two);
  }

  @Test
  void namesFollowEndpointsAndStayInTheirNetwork() throws Exception {
    Attached red = attach(1, "red", "spy");
    assertThat(dig(red, "+short spy.red.weft")).isEqualTo(red.view().ip());
    assertThat(dig(red, "one.blue.weft")).contains("NXDOMAIN");
    assertThat(dig(one, "spy.red.weft")).contains("NXDOMAIN");

    Attached three = attach(1, "blue", "three", "web");
    awaitReplicas(two, one, two, three);
    assertThat(dig(two, "+short -x " + three.view().ip()))
        .isEqualTo("three.blue.\nthree.blue.weft.");
    lab.client(1).detach("three");
    awaitReplicas(two, one, two);
    until("its resolver closes", () -> dig(three, "weft.").contains("connection refused"));
  }

  @Test
  void eachSideOfAPartitionResolvesItsOwnEndpoints() throws Exception {
    lab.lab().partition(new Partition(List.of(Set.of(1), Set.of(2)), false, null));
    try {
      awaitReplicas(one, one);
      awaitReplicas(two, two);
    } finally {
      lab.lab().heal();
    }
    awaitBothReplicas();
  }

  @Test
  @Tag("slow")
  void namesOutliveAnAgentWhileItsDataPlaneResponds() throws Exception {
    lab.lab().kill(2);
    try {
      until(
          "host 2 is declared failed",
          () -> {
            assertBothResolve();
            return lab.client(1).members().members().stream()
                .anyMatch(m -> m.state().equals("failed"));
          });
      assertBothKeepResolving(); // during the restart grace
      assertBothKeepResolving();
      assertPartitionHidesHostTwo();
      // This denies the pings.
      lab.client(1).applyPolicy(Requests.policy("closed", "blue", new TreeMap<>(), List.of()));
      assertBothKeepResolving();
      assertPartitionHidesHostTwo();
      lab.client(1).removePolicy("closed");
    } finally {
      lab.lab().start(2);
    }
    awaitBothReplicas();
  }

  @Test
  void aStandbyServesAfterACrashAndTheNextAgentInheritsItsNames() throws Exception {
    Path snapshot = lab.hostFolder(2).resolve("weft.sock.dns");
    // Saving lags behind changes. A snapshot with this endpoint has all the earlier ones.
    String latest = attach(2, "blue", "latest").view().id();
    until(
        "it is saved",
        () -> Files.readString(snapshot, StandardCharsets.ISO_8859_1).contains(latest));
    lab.lab().stop(1); // so that the next agent cannot learn the names
    try {
      lab.lab().kill(2);
      awaitReplicas(two, one, two);
      lab.lab().start(2);
      try (NetworkNamespace inside = NetworkNamespace.open(two.netns())) {
        until("the standby ends", () -> !Netns.sh(inside, "nft list tables").contains("standby"));
      }
      assertThat(dig(two, "+short one")).isEqualTo(one.view().ip());
    } finally {
      lab.lab().cont(1);
      lab.lab().start(2);
    }
  }

  /** The peers use TLS, because etcd 3.4.16 ignores the records of {@code _etcd-server}. */
  @Test
  void etcdDiscoversItsMembersByTheirNamedPort(@TempDir Path directory) throws Exception {
    Programs.require("etcd", "curl");
    Files.writeString(directory.resolve("resolv.conf"), "nameserver 127.0.0.11\n");
    List<Attached> members = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      members.add(
          attach(
              1 + i % 2, "blue", "etcd" + i, Map.of("weft.port.etcd-server-ssl", "2380"), "etcd"));
    }
    for (Attached member : members) {
      until(
          "all members have an SRV record",
          () ->
              dig(member, "+short _etcd-server-ssl._tcp.etcd.blue.weft SRV").lines().count() == 3);
      spawn(
          member.netns(),
          """
          cd %s && mount --bind resolv.conf /etc/resolv.conf &&
          exec etcd --name %2$s --discovery-srv etcd.blue.weft --peer-auto-tls --logger zap --log-level error \
            --listen-peer-urls https://0.0.0.0:2380 --initial-advertise-peer-urls https://%2$s.blue.weft:2380
          """
              .formatted(directory, member.view().name()));
    }
    assertThat(dig(one, "+short _etcd-server-ssl._tcp.blue.weft SRV")).hasLineCount(3);
    assertThat(dig(one, "_etcd-server-ssl._udp.etcd.blue.weft SRV")).contains("NXDOMAIN");
    // A member publishes its name through the Raft log.
    String list =
        "curl -s -m 5 --noproxy '*' -d {} http://127.0.0.1:2379/v3/cluster/member/list || true";
    try (NetworkNamespace first = NetworkNamespace.open(members.getFirst().netns())) {
      until(
          "all members have joined",
          () -> Stream.of("\"etcd1\"", "\"etcd2\"").allMatch(Netns.sh(first, list)::contains));
    }
  }

  @Test
  void everyHostReachesAZoneBehindAnAdvertisedRoute() throws Exception {
    Programs.require("dnsmasq");
    Path lan = lab.lab().newEndpointNamespace();
    lab.sh(
        2,
        """
        ip link add lan type veth peer name eth0 netns %1$s
        ip address add 192.168.77.1/24 dev lan; ip link set lan up
        nsenter --net=%1$s sh -c 'ip address add 192.168.77.2/24 dev eth0
          ip address add 192.168.77.3/24 dev eth0; ip link set eth0 up'
        """
            .formatted(lan));
    spawn(lan, "exec dnsmasq -dhR -C/dev/null --address=/dc.weft/corp.test/192.168.77.3");
    weft("route advertise blue 192.168.77.0/24");
    weft("dns forward blue dc.weft 192.168.77.9 192.168.77.2");
    for (Attached client : List.of(one, two)) {
      until("the zone resolves", () -> dig(client, "+short db.dc.weft").equals("192.168.77.3"));
      assertThat(dig(client, "+short +tcp db.dc.weft")).isEqualTo("192.168.77.3");
    }

    weft("dns forward blue corp.test 192.168.77.2");
    Attached job = attach(2, "blue", "job", Map.of("app", "job"));
    String domain = "{domain: db.corp.test, private: [192.168.77.0/24]}";
    restrictJob(domain);
    until("status warns", () -> lab.weft(2, "status").out().contains("may not query 192.168.77.2"));
    restrictJob(domain + ", {cidr: 192.168.77.2/32, ports: [udp/53, tcp/53]}");
    try (NetworkNamespace inside = NetworkNamespace.open(job.netns())) {
      assertThat(Netns.sh(inside, "ping -c1 -W0.3 192.168.77.3 || true")).contains(" 0 received");
      until("the name resolves", () -> dig(job, "+short db.corp.test").equals("192.168.77.3"));
      Netns.sh(inside, "ping -c1 -w30 192.168.77.3");
    }
    assertThat(dig(job, "other.corp.test")).contains("NXDOMAIN");
    lab.client(2).detach("job");
    weft("dns rm blue dc.weft");
    until("the zone is gone", () -> dig(one, "db.dc.weft").contains("NXDOMAIN"));
  }

  private static void restrictJob(String rules) throws Exception {
    String policy = "{name: job, network: blue, select: {app: job}, egress: [" + rules + "]}";
    weft("policy apply " + Files.writeString(lab.hostFolder(2).resolve("job.yaml"), policy));
  }

  private static void weft(String arguments) throws Exception {
    var outcome = lab.weft(2, arguments.split(" ", -1));
    assertThat(outcome.code()).as("%s", outcome).isZero();
  }

  private void spawn(Path netns, String script) throws IOException {
    processes.add(
        Programs.command("nsenter", "--net=" + netns, "unshare", "-m", "sh", "-c", script)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start());
  }

  private static void assertPartitionHidesHostTwo() throws Exception {
    lab.lab().partition(new Partition(List.of(Set.of(1), Set.of(2)), false, null));
    try {
      awaitReplicas(one, one);
    } finally {
      lab.lab().heal();
    }
    awaitReplicas(one, one, two);
  }

  /** For longer than names last without a response. */
  private static void assertBothKeepResolving() throws InterruptedException {
    for (int i = 0; i < 10; i++) {
      Thread.sleep(500);
      assertBothResolve();
    }
  }

  private static void assertBothResolve() {
    assertThat(dig(one, "+short web.blue.weft").lines()).hasSize(2);
  }

  private static Attached attach(int host, String network, String name, String... aliases)
      throws IOException {
    return attach(host, network, name, Map.of(), aliases);
  }

  private static Attached attach(
      int host, String network, String name, Map<String, String> labels, String... aliases)
      throws IOException {
    Path netns = lab.lab().newEndpointNamespace();
    AttachRequest request =
        new AttachRequest(
            network,
            netns.toString(),
            null,
            name,
            new TreeMap<>(labels),
            null,
            List.of(aliases),
            true,
            null,
            null);
    return new Attached(host, lab.client(host).attach(request), netns);
  }

  private static void awaitReplicas(Attached client, Attached... replicas) throws Exception {
    List<String> expected = Stream.of(replicas).map(r -> r.view().ip()).sorted().toList();
    until(
        client.view().name() + " resolves " + expected,
        () -> dig(client, "+short web.blue.weft").lines().sorted().toList().equals(expected));
  }

  private static String dig(Attached client, String arguments) {
    return Dig.query(client.netns(), arguments);
  }
}
