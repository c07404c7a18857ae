package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.PingLoop;
import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.testing.Prerequisite;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Upgrades a cluster of the last release host by host. Containers on hosts 1 and 2 talk through a
 * service and a policy, over a tunnel that host 3 relays. Host 4 is left behind.
 */
@Tag("ci")
final class WorkloadUpgradeTest {
  private final String released = System.getenv().getOrDefault("WEFT_RELEASED", "");
  private Host client;
  private Host server;
  private Host relay;
  private Host straggler;
  private List<Host> all;

  @Test
  void aConnectionAndAPolicySurviveUpgradeAndRollback() throws Exception {
    new Prerequisite("released")
        .require(!released.isEmpty(), "set WEFT_RELEASED to the output of .ci/build-release");
    try (DockerHosts hosts = DockerHosts.create("upgrade", 4)) {
      client = hosts.host(1);
      server = hosts.host(2);
      relay = hosts.host(3);
      straggler = hosts.host(4);
      all = List.of(relay, client, server);
      startReleasedCluster();
      startWorkload();
      relay.sh(released + " registry backup /var/lib/released.backup");
      joinTheStraggler();

      upgradeAndRollBackTheServer();
      restart(server, "weft");
      restart(relay, "weft");
      assertAMixedClusterWorks();
      restart(client, "weft");
      raiseTheLevelByRemovingTheStraggler();
      assertTheStragglerIsRefusedUntilItIsUpgraded();

      relay.stopAgent();
      String registry = relay.sh("sha256sum /var/lib/weft/registry");
      DockerChecks.assertRefused(relay, released + " agent", "upgrade");
      assertThat(relay.sh("sha256sum /var/lib/weft/registry")).isEqualTo(registry);
      relay.sh("weft registry restore /var/lib/released.backup --yes");
      start(relay, "weft");
      for (Host host : all) {
        awaitOutput(host, "weft networks -q", "blue");
      }
      awaitCurrentLevel();
      for (Host host : all) {
        assertThat(host.log("agent")).doesNotContain("registry-diverged", "registry-copy-damaged");
      }
    }
  }

  private void joinTheStraggler() {
    straggler.sh(released + " join 192.0.2.3 --set relay.enabled=false --token " + token());
    start(straggler, released);
    awaitOutput(straggler, released + " networks -q", "blue");
  }

  private void upgradeAndRollBackTheServer() {
    // A device's index changes if the encryptor is replaced without a handover.
    String listDevices = "ip -o link show type vxlan | cut -d: -f1,2";
    List<String> devices = server.sh(listDevices).lines().toList();
    restart(server, "weft");
    server.sh("weft network create mixed");
    DockerChecks.serve(server, "mixed", "--network blue");
    restart(server, released);
    awaitOutput(client, fetch("web", "mixed"), "mixed");
    assertThat(server.sh(released + " networks -q").lines()).containsExactly("blue", "mixed");
    assertThat(server.sh(listDevices).lines()).isNotEmpty().containsAll(devices);
  }

  private void assertAMixedClusterWorks() {
    assertThat(relay.sh("weft status"))
        .contains(
            "%d (this host supports %d; to upgrade: h1, h4)"
                .formatted(FeatureLevel.OLDEST, FeatureLevel.SUPPORTED));
    relay.sh("weft verify h1 h2");
  }

  private void raiseTheLevelByRemovingTheStraggler() throws InterruptedException {
    assertThat(relay.client().status().featureLevel()).isEqualTo(FeatureLevel.OLDEST);
    Path web =
        client.path("/proc/" + client.sh("docker inspect -f {{.State.Pid}} web") + "/ns/net");
    try (NetworkNamespace from = NetworkNamespace.open(web);
        PingLoop pings =
            new PingLoop(from, InetAddress.ofLiteral(DockerChecks.address(server, "db")))) {
      straggler.stopAgent();
      eventually(() -> relay.sh("weft node remove h4"));
      awaitCurrentLevel();
      assertThat(pings.end().lost()).as("lost while the level rose").isZero();
    }
  }

  private void assertTheStragglerIsRefusedUntilItIsUpgraded() {
    DockerChecks.assertRefused(
        straggler,
        released + " join 192.0.2.3 --set dataDir=/run/new --token " + token(),
        "feature level " + FeatureLevel.SUPPORTED,
        "upgrade Weft");
    relay.sh("weft network create late");
    assertThat(relay.client().get("/v1/registry/changes", JsonNode.class).findValues("host"))
        .filteredOn(host -> host.path("name").asString("").equals("h4"))
        .extracting(host -> host.path("state").asString())
        .containsExactly("revoked");
    start(straggler, released);
    assertThat(straggler.sh(released + " networks -q --local")).isEqualTo("blue\nmixed");
    straggler.stopAgent();
    straggler.sh("weft up 192.0.2.3 --token " + token());
    awaitOutput(straggler, "weft networks -q", "blue\nlate\nmixed");
    assertThat(straggler.client().status().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED);
    straggler.sh("weft leave");
  }

  private String token() {
    return relay.sh(released + " token create");
  }

  private void startReleasedCluster() throws Exception {
    String drop =
        "nft 'table ip cut { chain in { type filter hook prerouting priority -500; ip saddr %s drop; }; }'";
    client.sh(drop.formatted("192.0.2.2"));
    server.sh(drop.formatted("192.0.2.1"));
    relay.sh(released + " init");
    start(relay, released);
    // A released agent refuses writes until it has committed the genesis entry.
    AcceptanceLab.until(
        "the registry exists", () -> relay.client().status().state().equals("alive"));
    relay.sh(released + " network create blue");
    for (Host host : List.of(client, server)) {
      host.sh(released + " join 192.0.2.3 --token " + token());
      start(host, released);
      host.startDocker();
      awaitOutput(host, "docker network inspect -f '{{.Driver}}' blue", "weft");
    }
  }

  private void startWorkload() {
    relay.sh(
        """
        echo '{name: db, network: blue, select: {app: db}, allow: [from: {app: web}]}' >/run/db.yaml
        %s policy apply /run/db.yaml
        %<s service create vip --network blue --select app=db --port 80 --port 7
        """
            .formatted(released));
    DockerChecks.serve(server, "db", "--network blue --label app=db");
    server.sh("docker exec -d db nc -ll -p 7 -e cat");
    DockerChecks.serve(client, "web", "--network blue --label app=web");
    awaitOutput(client, fetch("web", "vip"), "db");
    awaitOutput(client, "docker exec web sh -c '(echo hi; sleep 1) | nc -w 2 vip 7'", "hi");
    client.sh("docker exec -d web sh -c 'while echo; do sleep 0.1; done | nc vip 7 >/tmp/echoed'");
    client.sh(
        "docker run -d --name stranger --network blue busybox ping -i 0.1 "
            + DockerChecks.address(server, "db"));
    assertWorkloadRuns();
  }

  private void assertWorkloadRuns() {
    awaitOutput(client, fetch("web", "vip"), "db");
    long echoed = echoed();
    eventually(() -> assertThat(echoed()).as("the first connection").isGreaterThan(echoed));
    long denied = denied();
    eventually(() -> assertThat(denied()).as("the stranger's pings").isGreaterThan(denied));
    assertThat(client.sh("docker logs stranger")).doesNotContain("bytes from");
    eventually(() ->
        assertThat(client.client().tunnels().tunnels())
            .anyMatch(tunnel -> tunnel.via().equals(List.of("h3"))));
  }

  private long echoed() {
    return Long.parseLong(client.sh("docker exec web stat -c %s /tmp/echoed"));
  }

  private long denied() {
    return server.client().policies().denied().getOrDefault("db", 0L);
  }

  private void awaitCurrentLevel() {
    for (Host host : all) {
      eventually(() ->
          assertThat(host.client().status().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED));
    }
    assertWorkloadRuns();
  }

  private void restart(Host host, String launcher) {
    host.stopAgent();
    start(host, launcher);
    for (Host each : all) {
      eventually(() -> assertThat(each.client().status().alive()).isEqualTo(4));
    }
    assertWorkloadRuns();
  }

  private static void start(Host host, String launcher) {
    host.spawn("agent", launcher + " agent");
    host.sh(
        "until curl -sf --unix-socket /run/weft/weft.sock localhost/v1/status; do sleep 0.3; done");
  }
}
