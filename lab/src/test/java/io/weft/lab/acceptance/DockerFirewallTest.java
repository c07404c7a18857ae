package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Neither of a Docker container's ways out silently bypasses the host's rules for the other. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerFirewallTest {
  private static final String SERVICE =
      Path.of("../testing/host-software/service").toAbsolutePath() + " ";
  private static final String OUTSIDE = "192.0.2.254";
  private static final String BRIDGE = "through docker_gwbridge";
  private static final String GATEWAY = "through Weft's gateway";

  /** Logs the agent's calls of nft, and fails them while /run/nft-broken exists. */
  private static final String WRAP_NFT =
      """
      real=$(command -v nft); cp "$real" /var/lib/nft-real; touch /run/nft-calls
      cat >/var/lib/nft <<'END'
      #!/bin/sh
      echo "$*" >>/run/nft-calls
      test ! -e /run/nft-broken && exec /var/lib/nft-real "$@"
      END
      chmod +x /var/lib/nft; mount --bind /var/lib/nft "$real"
      """;

  private DockerHosts hosts;
  private Host host;

  @BeforeAll
  void start() throws IOException {
    new Prerequisite("docker")
        .require(
            Files.exists(Path.of(System.getenv().getOrDefault("HOST_SOFTWARE", ""), "complete")),
            "run testing/host-software/fetch DIR and set HOST_SOFTWARE=DIR");
    hosts = DockerHosts.create("docker-firewall", 1);
    host = hosts.host(1);
    host.sh(SERVICE + "install " + System.getProperty("firewalld.suite", "trixie"));
    host.sh(WRAP_NFT);
    hosts.startCluster();
    host.sh("echo '{\"runtimes\": {\"runsc\": {\"path\": \"runc\"}}}' >/etc/docker/daemon.json");
    host.startDocker();
    hosts.router().sh("busybox httpd -h /etc");
    int subnet = 70;
    for (String mode : new String[] {"hidden", "one"}) {
      host.sh(
          "weft network create %1$s-net --docker-interfaces %1$s --subnet 10.%2$d.0.0/16"
              .formatted(mode, subnet++));
      awaitOutput(host, "docker network inspect -f '{{.Driver}}' " + mode + "-net", "weft");
    }
  }

  @AfterAll
  void stop() {
    if (hosts != null) {
      hosts.close();
    }
  }

  @AfterEach
  void removeContainers() {
    host.sh("docker ps -aq | xargs -r docker rm -f");
    eventually(() -> assertThat(warnings()).doesNotContain("docker-"));
  }

  /** Starts a container that is named after its network's mode, and returns its way out. */
  private String run(String mode) {
    host.sh(
        "docker rm -f %1$s; docker run -d --name %1$s --network %1$s-net busybox".formatted(mode));
    return host.sh(
                "docker network inspect docker_gwbridge 2>&1 | grep -c $(docker inspect -f {{.Id}} %s) || true"
                    .formatted(mode))
            .equals("1")
        ? BRIDGE
        : GATEWAY;
  }

  private boolean getsOut(String container) {
    return host.succeeds(
        "docker exec %s timeout 2 wget -qO- http://%s/hosts".formatted(container, OUTSIDE));
  }

  private String warnings() {
    return String.valueOf(host.client().status().warnings());
  }

  private void awaitWarning(String... words) {
    eventually(() -> assertThat(warnings()).contains(words));
  }

  private void assertNoFalseAlarm() {
    assertThat(run("hidden")).isEqualTo(BRIDGE);
    assertThat(run("one")).isEqualTo(GATEWAY);
    eventually(() -> assertThat(getsOut("hidden") && getsOut("one")).isTrue());
    eventually(() -> assertThat(warnings()).doesNotContain("docker-"));
  }

  @Test
  void aRuleForTheNetworkKeepsTheGatewayUntilItHasATwin() {
    assertNoFalseAlarm();
    String drop = "iptables -I DOCKER-USER -d " + OUTSIDE + " -j DROP -i ";
    try {
      host.sh(drop + "wfb+");
      awaitWarning("docker-firewall-bypassed", "leave through docker_gwbridge");
      host.sh("iptables -F DOCKER-USER");
      assertThat(run("hidden")).isEqualTo(BRIDGE);
      host.sh(drop + "wfb+");
      assertThat(run("hidden")).isEqualTo(GATEWAY);
      assertThat(getsOut("hidden")).isFalse();
      awaitWarning("docker-gateway-kept", "-i wfb+");

      host.sh("ip rule add from 172.16.0.0/12 lookup 100; touch /run/nft-broken");
      assertThat(run("hidden")).as("a drop outranks a routing rule").isEqualTo(GATEWAY);
      host.sh(drop + "docker_gwbridge; rm /run/nft-broken");
      assertThat(run("hidden")).isEqualTo(BRIDGE);
      assertThat(getsOut("hidden")).isFalse();
    } finally {
      host.sh("rm -f /run/nft-broken; iptables -F DOCKER-USER; ip rule del lookup 100 || true");
    }
  }

  @Test
  void aRuntimeThatPrefersTheGatewayNeverBypassesADropRule() {
    host.sh("iptables -I DOCKER-USER -i docker_gwbridge -d " + OUTSIDE + " -j DROP");
    try {
      var outcome =
          host.run(
              "docker run --rm --runtime runsc --network hidden-net busybox ping -c1 -W1 "
                  + OUTSIDE);
      assertThat(outcome.out() + outcome.err())
          .containsAnyOf("100% packet loss", "would bypass the rule");
    } finally {
      host.sh("iptables -F DOCKER-USER");
    }
  }

  @Test
  void anOrdinaryStartRunsNoFirewallProgram() {
    run("hidden");
    // The agent also reads the rules once a minute, so a single attempt could see that.
    eventually(() ->
        assertThat(
                host.sh(
                    """
                    : >/run/nft-calls
                    for flags in '-p 8080:80 -p 127.0.0.1:8081:80' ''; do
                      docker run --rm --network hidden-net $flags busybox true
                    done
                    cat /run/nft-calls
                    """))
            .isEmpty());
  }

  @Test
  void aNatRuleForDockersPoolChangesNeitherMode() {
    String rule = " POSTROUTING -t nat -s 172.16.0.0/12 -o eth0 -j SNAT --to-source 192.0.2.1";
    host.sh("iptables -I" + rule);
    try {
      assertNoFalseAlarm();
    } finally {
      host.sh("iptables -D" + rule);
    }
  }

  @Test
  void anUnreadableTableSelectsTheBridgeAndIsReported() {
    host.sh(
        "nft 'table inet mine { chain c { type filter hook forward priority 0; counter; }; }'; touch /run/nft-broken; ip rule add to 198.51.100.1 lookup 99");
    try {
      assertThat(run("hidden")).isEqualTo(BRIDGE);
      awaitWarning("docker-firewall-unreadable", "table inet mine");
      host.sh("ip rule add from 10.70.0.0/16 lookup 98");
      assertThat(run("hidden")).as("a known rule needs the gateway").isEqualTo(GATEWAY);
      host.sh("ip rule del lookup 98");
      host.sh("rm /run/nft-broken");
      assertNoFalseAlarm();
    } finally {
      host.sh("rm -f /run/nft-broken; nft delete table inet mine; ip rule del lookup 99");
    }
  }

  @Test
  @Tag("slow")
  void ufw() {
    try {
      host.sh("ufw --force enable");
      assertNoFalseAlarm();
      host.sh("ufw allow in on wfb+ to any port 5432 proto tcp");
      assertThat(run("hidden")).isEqualTo(GATEWAY);
      host.sh("ufw allow from 172.16.0.0/12 to any port 5432 proto tcp");
      assertNoFalseAlarm();
      host.sh("ufw route deny from 10.70.0.0/16; ufw route deny in on docker_gwbridge");
      assertThat(run("hidden"))
          .as("Docker accepts its traffic before ufw's twin")
          .isEqualTo(GATEWAY);
    } finally {
      host.sh("ufw --force reset; iptables -P FORWARD DROP");
    }
  }

  @Test
  @Tag("slow")
  void firewalld() {
    host.stopDocker();
    host.sh(SERVICE + "start firewalld");
    try {
      host.startDocker();
      assertNoFalseAlarm();
      host.sh("firewall-cmd --zone=weft --add-port=6443/tcp");
      assertThat(run("hidden")).as("the zone docker accepts that port too").isEqualTo(BRIDGE);
      String jail = "firewall-cmd --permanent --policy=jail ";
      host.sh(
          """
          firewall-cmd --permanent --new-policy=jail
          %1$s --add-egress-zone=ANY; %1$s --add-ingress-zone=docker
          %1$s --add-rich-rule='rule family=ipv4 destination address=%2$s reject'
          """
              .formatted(jail, OUTSIDE));
      reloadFirewalld();
      assertThat(run("hidden")).isEqualTo(BRIDGE);
      assertThat(getsOut("hidden")).isFalse();

      host.sh(jail + "--add-ingress-zone=weft");
      reloadFirewalld();
      assertThat(run("hidden")).isEqualTo(BRIDGE);
      assertThat(run("one")).isEqualTo(GATEWAY);
      assertThat(getsOut("one")).isFalse();

      host.sh(jail + "--remove-ingress-zone=docker");
      reloadFirewalld();
      assertThat(run("hidden")).isEqualTo(GATEWAY);
      assertThat(getsOut("hidden")).isFalse();
      awaitWarning("docker-gateway-kept", "jail");
    } finally {
      host.stopDocker();
      host.sh(SERVICE + "stop firewalld");
      host.startDocker();
    }
  }

  /** Docker puts its bridges back into their zone a moment after a reload. */
  private void reloadFirewalld() {
    host.sh("firewall-cmd --reload");
    awaitOutput(host, "firewall-cmd --get-zone-of-interface=docker_gwbridge", "docker");
  }
}
