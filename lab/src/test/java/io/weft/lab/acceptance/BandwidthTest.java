package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.SharedHosts.in;
import static io.weft.testing.Iperf.assertLimited;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Iperf;
import io.weft.testing.Programs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Limited containers exchange traffic with a namespace on host 2, and with the router outside. */
@Tag("ci")
@SharedHosts.Use
final class BandwidthTest {
  private static final String LABELS =
      " --label weft.ingress-bandwidth=8M --label weft.egress-bandwidth=4M ";
  private static final String PEER = "10.185.200.2";
  private static final String OUTSIDE = "192.0.2.254";
  private static final String QDISCS = "tc qdisc | grep -cE 'wfq.* root|clsact' || true";
  private static DockerHosts hosts;

  @BeforeAll
  static void attachPeer(DockerHosts shared) {
    Programs.require("iperf3");
    hosts = shared;
    SharedHosts.createNetwork(hosts.host(2), "shaped", "10.185.0.0/16", null);
    hosts.host(2).sh("ip netns add unshaped; weft attach shaped --netns unshaped --ip " + PEER);
    assertThat(hosts.host(2).sh(QDISCS)).isEqualTo("0");
  }

  @AfterAll
  static void detachPeer() {
    if (hosts != null) {
      hosts.host(2).sh("ip netns del unshaped");
    }
  }

  private static String peer() throws Exception {
    return Iperf.serve(hosts.host(2)::sh, in("unshaped"), PEER);
  }

  private static String outside() throws Exception {
    return Iperf.serve(hosts.router()::sh, "", OUTSIDE);
  }

  private static void assertBothLimits(Host host, String prefix) throws Exception {
    awaitOutput(host, prefix + "ping -qc1 -W1 " + PEER + " >/dev/null", "");
    assertLimited(4_000_000, host::sh, prefix, peer(), outside());
    assertLimited(8_000_000, host::sh, prefix, peer() + " -R", outside() + " -R");
  }

  private static long sentBytes(Host host, String rate) {
    return Long.parseLong(
        host.sh("tc -s qdisc | grep -A1 'rate " + rate + "' | grep -oP 'Sent \\K\\d+'"));
  }

  @Test
  @Tag("slow")
  void aContainersFirstPacketOnDockersBridgeIsLimited() {
    Host host = hosts.host(1);
    assumeTrue(host.dockerVersion() >= 28, "an older engine does not wait for the driver");
    awaitOutput(host, "docker network inspect -f '{{.Name}}' shaped", "shaped");
    try {
      host.sh(
          "docker run -d --name first --network shaped -p 80"
              + LABELS
              + "busybox sh -c 'ping -c1 -s20000 %s >/dev/null && echo done; sleep 600'"
                  .formatted(OUTSIDE));
      awaitOutput(host, "docker logs first", "done");
      assertThat(sentBytes(host, "4Mbit")).isGreaterThan(20_000);
      assertThat(sentBytes(host, "8Mbit")).isGreaterThan(20_000);
    } finally {
      host.sh("docker rm -f first");
    }
    awaitOutput(host, QDISCS, "0");
  }

  @Test
  @Tag("slow")
  void aNamespaceStaysLimitedThroughAnAgentsRestart() throws Exception {
    Host host = hosts.host(3);
    host.sh(
        "ip netns add shaped; weft attach shaped --netns shaped --name slow --default-route"
            + LABELS);
    assertBothLimits(host, in("shaped"));
    String queues =
        "tc qdisc | grep wfq; ip -o link | grep -o '.* wfq[^:]*'"; // with the devices' indexes
    String before = host.sh(queues);
    long sentBefore = sentBytes(host, "8Mbit");
    host.killAgent();
    try {
      assertLimited(4_000_000, host::sh, in("shaped"), peer());
    } finally {
      host.startAgent();
    }
    // An attach returns only once the new agent has applied a plan.
    host.sh("ip netns add later; weft attach shaped --netns later");
    assertThat(host.sh(queues)).isEqualTo(before);
    // A new qdisc would count from zero.
    assertThat(sentBytes(host, "8Mbit")).isGreaterThanOrEqualTo(sentBefore);
    host.sh("weft detach slow; ip netns del shaped; ip netns del later");
    awaitOutput(host, QDISCS, "0");
  }

  @Test
  void aDockerContainerWithNetAdminIsLimitedOnBothInterfaces() throws Exception {
    Host host = hosts.host(1);
    awaitOutput(host, "docker network inspect -f '{{.Name}}' shaped", "shaped");
    DockerChecks.serve(
        host,
        "shaped",
        "--network shaped -p 80 --cap-add NET_ADMIN" + LABELS + DockerChecks.HOST_PROGRAMS);
    try {
      awaitOutput(host, QDISCS, "4");
      String exec = "docker exec shaped ";
      host.sh(
          exec
              + "sh -ec 'for d in eth0 eth1; do /usr/sbin/tc qdisc replace dev $d root pfifo; done'");
      assertBothLimits(
          host, "nsenter -n -t " + host.sh("docker inspect -f '{{.State.Pid}}' shaped") + " ");
    } finally {
      host.sh("docker rm -f shaped");
    }
    awaitOutput(host, QDISCS, "0");
  }

  @Test
  @Tag("slow")
  void labelsOnAContainerThatSharesANamespaceAreReported() {
    Host host = hosts.host(1);
    awaitOutput(host, "docker network inspect -f '{{.Name}}' shaped", "shaped");
    String warning = "weft status | grep -o 'container guest shares.*weft.weight' || true";
    try {
      DockerChecks.serve(host, "vpn", "--network shaped -l weft.host-local=true");
      host.sh("weft service create guests --network shaped --select app=guest --port 80");
      host.sh(
          "docker run -d --name guest --network container:vpn -l app=guest -l unused=1 -l weft.host-local=true -l weft.weight=2"
              + LABELS
              + "busybox sleep 600");
      awaitOutput(
          host,
          warning,
          "container guest shares the network of vpn, so its labels have no effect: app, weft.egress-bandwidth, weft.ingress-bandwidth, weft.weight");
      assertThat(host.sh(QDISCS)).isEqualTo("0");
      host.sh("docker rm -f guest");
      awaitOutput(host, warning, "");
    } finally {
      host.sh("docker rm -f guest vpn; weft service rm guests || true");
    }
  }

  @Test
  @Tag("slow")
  void aNetworksDefaultEndsWithWeftDownAndReturnsWithTheAgent() throws Exception {
    Host host = hosts.host(3);
    host.sh("weft network create capped --subnet 10.186.0.0/16 --egress-bandwidth 4M");
    host.sh("ip netns add capped; weft attach capped --netns capped --default-route");
    assertLimited(4_000_000, host::sh, in("capped"), outside());
    try {
      host.sh("weft down");
      assertThat(host.sh(QDISCS)).isEqualTo("0");
    } finally {
      host.startAgent();
    }
    awaitOutput(host, QDISCS, "3");
    host.sh("ip netns del capped");
    awaitOutput(host, QDISCS, "0");
  }

  @Test
  @Tag("slow")
  void aPodmanContainerIsLimited() throws Exception {
    Host host = hosts.host(3);
    String root = PodmanTest.podman5Root();
    String podman = root + "/usr/bin/podman";
    PodmanTest.configure(host, podman, "netavark", root);
    host.sh(
        podman + " network create -d weft" + LABELS.replace("--label ", "-o label.") + "shaped");
    host.sh(podman + PodmanTest.RUN + "--name pod --network shaped" + PodmanTest.SERVER);
    try {
      assertBothLimits(
          host, "nsenter -n -t " + host.sh(podman + " inspect -f '{{.State.Pid}}' pod") + " ");
    } finally {
      host.sh(podman + " rm -f pod");
    }
    awaitOutput(host, QDISCS, "0");
  }
}
