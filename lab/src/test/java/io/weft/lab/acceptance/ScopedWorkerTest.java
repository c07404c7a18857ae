package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.LeaveRequest;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.api.view.WorkerLimits;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scoped workers on real agents. */
@Tag("slow")
class ScopedWorkerTest {
  private static final String LAN = "192.168.77.0/24";
  private static final String AUDIT_LOG = "/var/lib/weft/audit.log";

  @Test
  void aWorkerStaysInScopeAndExpiresWithoutItsAgent() throws Exception {
    try (AcceptanceLab lab = AcceptanceLab.up(2)) {
      lab.createNetwork(1, "blue", "10.61.0.0/16");
      lab.createNetwork(1, "red", "10.62.0.0/16");
      rejoinAsWorker(lab);
      Attached db = lab.attach(1, "blue", "db");
      Attached job = lab.attach(2, "blue", "ci-1");
      Attached neighbour = lab.attach(2, "blue", "ci-2");
      lab.untilAllPing(List.of(db, job, neighbour));
      assertThatThrownBy(() -> lab.attach(2, "red", "ci-3"))
          .hasMessageContaining("network 'red' is outside this worker's scope");
      assertThatThrownBy(() -> lab.attach(2, "blue", "db"))
          .hasMessageContaining("name 'db' is outside");

      approveARoute(lab, db);

      lab.lab().kill(2);
      until(
          "the worker is removed",
          () ->
              lab.client(1).events(0).events().stream()
                  .anyMatch(e -> e.type().equals("host-removed")));
      assertThat(lab.pings(job, neighbour)).as("on its own bridge").isFalse();
      assertThat(lab.sh(2, "nft list table bridge weft-expiry")).contains("meta time <");
      lab.lab().start(2);
      lab.untilAllPing(List.of(db, job, neighbour));
    }
  }

  @Test
  void workersComeUpRunPodmanAndGainNothingThroughARelay() throws Exception {
    String podmanRoot = PodmanTest.podman5Root();
    try (DockerHosts hosts = DockerHosts.create("scoped", 3)) {
      Host admin = hosts.host(1);
      Host two = hosts.host(2);
      Host three = hosts.host(3);
      admin.sh("weft up --network blue --subnet 10.61.0.0/16");
      String token =
          admin.sh(
              "weft token create --role worker --uses 2 --network blue --endpoint-name 'ci-*'");
      for (Host worker : List.of(two, three)) {
        assertThat(worker.sh("weft up 192.0.2.1 --token " + token))
            .contains("Weft is up", "--network blue")
            .doesNotContain("--token");
        assertThat(worker.client().status().role()).isEqualTo("worker");
      }
      assertThat(two.sh("weft up")).contains("already up").doesNotContain("--token");
      runPodman(two, three, podmanRoot);
      assertThat(admin.sh("cat " + AUDIT_LOG)).doesNotContain("peer-refused");

      refuseThroughARelay(admin, two, three);
    }
  }

  /** podman 4 uses CNI, and podman 5 uses netavark. */
  private static void runPodman(Host four, Host five, String root) throws Exception {
    String podman5 = root + "/usr/bin/podman";
    four.sh(
        "rm -rf /etc/cni; install -Dt /etc/cni/net.d "
            + Path.of("../examples/podman/blue.conflist").toAbsolutePath());
    PodmanTest.configure(four, "podman", "cni", "");
    PodmanTest.configure(five, podman5, "netavark", root);
    five.sh(podman5 + " network create -d weft blue");
    String run =
        "mkdir /run/www; echo ok >/run/www/index.html; %s"
            + PodmanTest.RUN
            + "--network blue -p 8076:80 %s"
            + PodmanTest.SERVER;
    four.sh(run.formatted("podman", "--name ci-four"));
    five.sh(run.formatted(podman5, "--name ci-five --network-alias db --ip 10.61.200.5"));

    String fetch = " timeout 5 wget -qO- http://";
    for (String target : List.of("ci-five", "10.61.200.5", "192.0.2.3:8076")) {
      until(target + " responds", () -> four.succeeds("podman exec ci-four" + fetch + target));
    }
    until("ci-four responds", () -> five.succeeds(podman5 + " exec ci-five" + fetch + "ci-four"));
    assertThat(four.client().endpoints().endpoints())
        .filteredOn(endpoint -> endpoint.name().equals("ci-five"))
        .singleElement()
        .satisfies(endpoint -> assertThat(endpoint.aliases()).doesNotContain("db"));
    four.sh("podman rm -f ci-four");
    five.sh(podman5 + " rm -f ci-five");
  }

  /** The relay is an admin, so the command would commit if it counted as the relay's. */
  private static void refuseThroughARelay(Host leader, Host relay, Host worker) throws Exception {
    leader.client().promoteNode("h2");
    relay.client().createToken(new TokenRequest(60_000, 1, null, null));
    String id = worker.client().status().node();
    leader.sh("ip route add blackhole 192.0.2.3");
    worker.sh("ip route add blackhole 192.0.2.1");
    until(
        "the worker reaches the leader through h2",
        () ->
            leader.client().peers().peers().stream()
                    .anyMatch(peer -> peer.id().equals(id) && peer.via().equals(List.of("h2")))
                && !worker.client().networks().stale());

    var refused = worker.run("weft up --network red");
    assertThat(refused.err()).contains("requires the admin role");
    assertThat(refused.code()).isEqualTo(ErrorKind.NOT_PERMITTED.exitCode());
    String entry = "grep 'CreateNetwork requires the admin role' " + AUDIT_LOG;
    until("the leader audits it", () -> leader.succeeds(entry));
    assertThat(leader.sh(entry)).contains("h3", id.substring(0, 8));
    assertThat(leader.client().networks().networks())
        .extracting(NetworkView::name)
        .containsExactly("blue");
    // A reserved address needs a commit.
    worker.sh("ip netns add job; weft attach blue --netns job --name ci-job --ip 10.61.201.5");
  }

  private static void rejoinAsWorker(AcceptanceLab lab) throws Exception {
    WorkerLimits limits =
        new WorkerLimits(null, List.of("blue"), null, null, List.of("ci-*"), 30_000L);
    String token =
        lab.client(1).createToken(new TokenRequest(600_000, 1, "worker", limits)).token();
    lab.client(2).leave(new LeaveRequest(true));
    until("its agent exits", () -> AcceptanceLab.processes(lab.config(2)).isEmpty());
    var joined =
        lab.offline(2, "join", lab.lab().status().hosts().getFirst().address(), "--token", token);
    assertThat(joined.err()).doesNotContain("weft:");
    lab.lab().start(2);
  }

  private static void approveARoute(AcceptanceLab lab, Attached client) throws Exception {
    Path lan = lab.lab().newEndpointNamespace();
    lab.sh(
        2,
        "ip link add lan0 up type veth peer name eth0 netns %s && ip addr add 192.168.77.1/24 dev lan0"
            .formatted(lan));
    lab.sh(
        2,
        "nsenter --net=%s sh -c 'ip addr add 192.168.77.2/24 dev eth0 && ip link set eth0 up'"
            .formatted(lan));
    String ping =
        "nsenter --net=%s ping -c1 -W1 192.168.77.2 2>&1 || true".formatted(client.netns());
    assertThat(lab.weft(2, "route", "advertise", "blue", LAN).out()).contains("pending");
    until(
        "the admin sees the request",
        () -> lab.weft(1, "node", "approvals").out().contains("pending"));
    assertThat(lab.weft(2, "node", "approve", "host2", "--route", "blue=" + LAN).err())
        .contains("requires the admin role");
    assertThat(lab.sh(1, ping)).contains("unreachable");

    assertThat(lab.weft(1, "node", "approve", "host2", "--route", "blue=" + LAN).out())
        .containsPattern("host2.* route +blue=" + LAN + " +approved");
    until("the LAN responds", () -> lab.sh(1, ping).contains("1 received"));
    assertThat(lab.weft(1, "node", "unapprove", "host2", "--route", "blue=" + LAN).out())
        .contains("pending");
    until("the route is gone", () -> lab.sh(1, ping).contains("unreachable"));
  }
}
