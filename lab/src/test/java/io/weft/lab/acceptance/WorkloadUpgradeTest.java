package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.TokenRequest;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.testing.Prerequisite;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Upgrades a released cluster host by host. Containers on hosts 1 and 2 talk through a service and
 * a policy, over a tunnel that host 3 relays.
 */
final class WorkloadUpgradeTest {
  private static final String SWITCH = "weft network update blue --docker-interfaces hidden";
  private static final String COUNT_INTERFACES =
      "docker run --rm --network blue busybox grep -c eth /proc/net/dev";
  private static final String COUNT_ADDRESSES =
      "docker run --rm --network blue busybox sh -c 'sleep 2; ip -4 -o address | grep -c eth'";

  private String released;
  private Host client;
  private Host server;
  private Host relay;
  private List<Host> all;

  @Test
  @Tag("ci")
  void fromTheLastRelease() throws Exception {
    assertConnectionAndPolicySurviveUpgradeAndRollback("WEFT_RELEASED", 5);
  }

  @Test
  @Tag("slow")
  void fromTheFourthRelease() throws Exception {
    assertConnectionAndPolicySurviveUpgradeAndRollback("WEFT_FOURTH_RELEASE", 4);
  }

  @Test
  @Tag("slow")
  void fromTheThirdRelease() throws Exception {
    assertConnectionAndPolicySurviveUpgradeAndRollback("WEFT_THIRD_RELEASE", 3);
  }

  @Test
  @Tag("slow")
  void fromTheSecondRelease() throws Exception {
    assertConnectionAndPolicySurviveUpgradeAndRollback("WEFT_SECOND_RELEASE", 2);
  }

  private void assertConnectionAndPolicySurviveUpgradeAndRollback(String variable, int level)
      throws Exception {
    released = System.getenv().getOrDefault(variable, "");
    new Prerequisite("released")
        .require(!released.isEmpty(), "set " + variable + " to that release's launcher");
    try (DockerHosts hosts = DockerHosts.create("upgrade", 3)) {
      client = hosts.host(1);
      server = hosts.host(2);
      relay = hosts.host(3);
      all = List.of(relay, client, server);
      startReleasedCluster();
      startWorkload();
      relay.sh(released + " registry backup /var/lib/released.backup");

      restart(server, "weft");
      DockerChecks.serve(server, "mixed", "--network blue");
      restart(server, released);
      awaitOutput(client, fetch("web", "mixed"), "mixed");
      restart(server, "weft");
      restart(relay, "weft");
      assertThat(relay.client().status().featureLevel()).isEqualTo(level);
      String interfaces = level < 5 ? "two" : "auto";
      assertTheReleasedDefaultStays(interfaces);
      restart(client, "weft");
      awaitCurrentLevel();
      assertOldNetworkSwitchesOnlyOnRequest(interfaces);

      relay.stopAgent();
      DockerChecks.assertRefused(relay, released + " agent", "upgrade");
      relay.sh("weft registry restore /var/lib/released.backup --yes");
      start(relay, "weft");
      awaitCurrentLevel();
      assertThat(relay.sh("weft network inspect blue")).contains("dockerInterfaces: " + interfaces);
      for (Host host : all) {
        assertThat(host.log("agent")).doesNotContain("registry-diverged", "registry-copy-damaged");
      }
    }
  }

  private void assertTheReleasedDefaultStays(String interfaces) {
    DockerChecks.assertRefused(relay, SWITCH, "requires feature level 6");
    relay.sh("weft network create held --docker-interfaces " + interfaces);
    relay.sh("weft network create plain");
    awaitOutput(client, "docker network inspect -f '{{.Driver}}' held", "weft");
    String exported = relay.sh("weft export");
    assertThat(exported).contains("held");
    assertThat(exported.contains("docker-interfaces")).isEqualTo(!interfaces.equals("two"));
  }

  private void assertOldNetworkSwitchesOnlyOnRequest(String interfaces) {
    relay.sh("weft network create fresh");
    assertThat(relay.sh("weft networks -q -f dockerInterfaces=" + interfaces).lines())
        .containsExactly("blue", "held", "plain");
    String count = interfaces.equals("two") ? "2" : "1";
    assertThat(server.sh(COUNT_INTERFACES)).isEqualTo(count);
    assertThat(server.sh(COUNT_ADDRESSES)).isEqualTo(count);
    assertThat(relay.sh(SWITCH)).contains("when it next starts");
    assertThat(server.sh("weft networks -q -f dockerInterfaces=hidden").lines())
        .containsExactly("blue", "fresh");
    assertThat(server.sh(COUNT_INTERFACES)).isEqualTo("2");
    assertThat(server.sh(COUNT_ADDRESSES)).isEqualTo("1");
    assertWorkloadRuns();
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
    String token = relay.client().createToken(new TokenRequest(600_000, 2, null, null)).token();
    relay.sh(released + " network create blue");
    for (Host host : List.of(client, server)) {
      host.sh(released + " join 192.0.2.3 --token " + token);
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
    eventually(
        () ->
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
      eventually(
          () ->
              assertThat(host.client().status().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED));
    }
    assertWorkloadRuns();
  }

  private void restart(Host host, String launcher) {
    host.stopAgent();
    start(host, launcher);
    for (Host each : all) {
      eventually(() -> assertThat(each.client().status().alive()).isEqualTo(3));
    }
    assertWorkloadRuns();
  }

  private static void start(Host host, String launcher) {
    host.spawn("agent", launcher + " agent");
    host.sh(
        "until curl -sf --unix-socket /run/weft/weft.sock localhost/v1/status; do sleep 0.3; done");
  }
}
