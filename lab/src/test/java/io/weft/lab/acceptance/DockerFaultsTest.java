package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.address;
import static io.weft.lab.acceptance.DockerChecks.assertCleanAfterRemoval;
import static io.weft.lab.acceptance.DockerChecks.assertRefused;
import static io.weft.lab.acceptance.DockerChecks.awaitNetwork;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.names;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.EndpointView;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Agents and engines that crash, restart or are cut off, on two real engines. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerFaultsTest {
  private static final String LIVE_RESTORE = "--live-restore";

  private DockerHosts hosts;
  private Host one;
  private Host two;

  @BeforeAll
  void start() throws IOException {
    hosts = DockerHosts.create("faults");
    one = hosts.host(1);
    two = hosts.host(2);
    one.startDocker(LIVE_RESTORE); // before its agent
    hosts.startCluster();
    one.sh("weft network create blue --subnet 10.60.0.0/16");
    two.startDocker(); // after its agent
    awaitNetwork(hosts, "blue");
    two.sh(
        "echo '{name: db, network: blue, select: {app: db}, allow: [{from: {app: web}}]}' >/run/p.yaml; weft policy apply /run/p.yaml");
    serve(two, "db", "--network blue --restart always -l app=db");
    eventually(() -> assertThat(names(one, "blue")).contains("db"));
    assertThat(
            one.sh(
                "docker run --rm --network blue -l app=web busybox timeout 20 wget -qO- http://db"))
        .as("the first container that this agent sees")
        .isEqualTo("db");
    serve(one, "web", "--network blue -l app=web -l org.opencontainers.image.title=web");
    serve(one, "stranger", "--network blue");
    awaitOutput(one, fetch("web", "db"), "db");
  }

  @AfterEach
  void namesPolicyAndAddressesAreIntact() {
    awaitOutput(one, fetch("web", "db"), "db");
    awaitOutput(two, fetch("db", "web"), "web");
    assertThat(one.run("docker exec stranger ping -c1 -W1 db").out()).contains("100% packet loss");
    eventually(
        () -> assertThat(names(one, "blue")).containsExactlyInAnyOrder("db", "web", "stranger"));
  }

  @AfterAll
  void nothingLeaks() {
    if (hosts != null) {
      try (var _ = hosts) {
        assertCleanAfterRemoval(one);
        assertCleanAfterRemoval(two);
      }
    }
  }

  /** Pings db from web's namespace, which needs no engine, throughout the fault. */
  private void assertLossless(Runnable fault) {
    String pid = one.sh("rm -f /run/ping; docker inspect -f '{{.State.Pid}}' web");
    one.spawn(
        "ping",
        "nsenter -n -t %s ping -n -i 0.1 -w 300 %s >/run/ping".formatted(pid, address(two, "db")));
    awaitReplies(1);
    fault.run();
    awaitReplies(replies().size() + 3);
    one.sh("kill $(cat /run/spawned-ping.pid)");
    List<Integer> replies = replies();
    assertThat(replies).isEqualTo(IntStream.rangeClosed(1, replies.size()).boxed().toList());
  }

  private List<Integer> replies() {
    return one.sh("sed -n 's/.*icmp_seq=\\([0-9]*\\) ttl.*/\\1/p' /run/ping")
        .lines()
        .map(Integer::valueOf)
        .sorted()
        .toList();
  }

  private void awaitReplies(int count) {
    eventually(() -> assertThat(replies()).hasSizeGreaterThanOrEqualTo(count));
  }

  @Test
  @Tag("slow")
  void aContainerRemovedWhileTheAgentIsKilledIsReleasedWhenItReturns() {
    serve(two, "doomed", "--network blue");
    String ip = address(two, "doomed");
    two.sh("docker network create --ipam-driver weft --subnet 10.61.0.0/16 routed");
    serve(two, "bridged", "--network routed");
    assertLossless(() -> {
      two.killAgent();
      awaitOutput(two, fetch("db", "doomed"), "doomed");
      awaitOutput(two, fetch("db", "web"), "web");
      two.sh("docker rm -f doomed bridged");
      two.startAgent();
      eventually(() -> assertThat(names(two, "blue")).contains("web").doesNotContain("doomed"));
    });
    assertThat(two.sh("weft events")).containsPattern("endpoint-(released|undone).*doomed");
    assertThat(two.sh("docker run --rm --network blue --ip " + ip + " busybox ip addr"))
        .contains(ip);
    assertRefused(
        two,
        "docker run --rm --network blue --ip " + address(two, "db") + " busybox true",
        "in use");
  }

  @Test
  void aMacAddressStaysTakenWhileItsAgentIsDown() {
    String mac = "--network blue --mac-address 02:00:00:00:06:06";
    serve(two, "owner", mac);
    eventually(() -> assertThat(names(one, "blue")).contains("owner"));
    two.killAgent();
    try {
      eventually(() ->
          assertThat(one.client().members().members())
              .anyMatch(member -> member.state().equals("failed")));
      assertRefused(one, "docker run --rm " + mac + " busybox true", "in use by 'owner'");
    } finally {
      two.startAgent();
      two.sh("docker rm -f owner");
    }
  }

  @Test
  void liveRestoreKeepsTraffic() {
    assertLossless(() -> {
      one.killDocker();
      one.sh(
          "echo '{name: late, network: blue, select: {org.opencontainers.image.title: web}, allow: [{ports: [tcp/80]}]}' >/run/p.yaml; weft policy apply /run/p.yaml");
      eventually(() ->
          assertThat(two.run("docker exec db ping -c1 -W1 web").out())
              .as("a policy on a dropped label, without the engine")
              .contains("100% packet loss"));
      one.startDocker(LIVE_RESTORE);
      assertThat(one.sh("docker run --rm --network blue busybox timeout 20 wget -qO- http://web"))
          .isEqualTo("web");
    });
  }

  @Test
  void restartAlwaysContainersReturnWithTheEngine() {
    two.stopDocker();
    eventually(() -> assertThat(names(one, "blue")).doesNotContain("db"));
    two.startDocker();
  }

  @Test
  void restartAlwaysContainersReturnAfterAPowerLoss() {
    two.reboot();
    two.startAgent();
    two.startDocker();
    eventually(() -> assertThat(names(two, "blue")).containsOnlyOnce("db"));
  }

  @Test
  @Tag("slow") // dockerd waits 15 s for each call of its boot
  void restartAlwaysContainersReturnIfTheAgentIsKilledWhileTheEngineBoots() {
    serve(two, "stopped", "--network blue --restart unless-stopped");
    serve(two, "plain", "--network blue");
    two.sh(
        "docker run -d --name sidecar --network container:db --restart always --stop-signal KILL busybox");
    two.sh("docker stop stopped");
    two.stopDocker();
    two.killAgent();
    two.startDocker();
    String running = "docker ps --format '{{.Names}}'";
    assertThat(two.sh(running)).isEmpty();

    two.startAgent();

    awaitOutput(two, "weft events | grep docker-start-retried | grep -cwE 'db|sidecar'", "2");
    assertThat(two.sh(running).lines()).containsExactlyInAnyOrder("db", "sidecar");
    two.sh("docker rm -f stopped plain sidecar");
  }

  @Test
  void aPlannedRestartFailsNoStartingContainer() {
    String jobs = "$(seq -f job-%g 16)";
    one.sh(
        "for job in %s; do docker create --stop-signal KILL --name $job --network blue busybox; done"
            .formatted(jobs));
    String veths = "$(ip -o link show type veth | wc -l)";
    String before = one.sh("echo " + veths);
    var starts =
        CompletableFuture.supplyAsync(
            () -> one.run("echo %s | xargs -n1 -P16 docker start".formatted(jobs)),
            Thread::startVirtualThread);
    one.sh("until [ %s -gt %s ]; do sleep 0.01; done".formatted(veths, before));

    one.stopAgent();
    one.startAgent();

    assertThat(starts.join().err()).isEmpty();
    eventually(
        () -> assertThat(names(one, "blue")).filteredOn(n -> n.startsWith("job-")).hasSize(16));
    awaitOutput(one, fetch("job-1", "web"), "web");
    one.sh("docker rm -f " + jobs);
  }

  @Test
  void containersStartOnTheMinoritySideOfAPartition() {
    hosts.partition();
    try {
      serve(two, "minor", "--network blue -l app=web");
      serve(one, "major", "--network blue");
      awaitOutput(two, fetch("minor", "db"), "db");
      assertRefused(
          two,
          "docker network create -d weft --ipam-driver weft --subnet 10.62.0.0/16 split",
          "quorum");
    } finally {
      hosts.heal();
    }
    awaitOutput(one, fetch("major", "minor"), "minor");
    assertThat(one.client().endpoints().endpoints())
        .map(EndpointView::ip)
        .hasSize(5)
        .doesNotHaveDuplicates();
    one.sh("docker rm -f major");
    two.sh("docker rm -f minor");
  }
}
