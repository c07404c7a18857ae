package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.assertRefused;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Weft's gateway on a host with ufw, whose engine may have iptables off. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerUfwTest {
  private static final String OUTSIDE = "192.0.2.254";

  private DockerHosts hosts;
  private Host one;
  private Host outside;

  @BeforeAll
  void start() throws IOException {
    new Prerequisite("docker")
        .require(
            Files.exists(Path.of(System.getenv().getOrDefault("HOST_SOFTWARE", ""), "complete")),
            "run testing/host-software/fetch DIR and set HOST_SOFTWARE=DIR");
    hosts = DockerHosts.create("ufw", 1);
    one = hosts.host(1);
    outside = hosts.router();
    one.sh(Path.of("../testing/host-software/service").toAbsolutePath() + " install bookworm");
    one.sh("cd /proc/sys/net/ipv6/conf/all; test -e force_forwarding || echo 1 >forwarding");
    outside.sh("mkdir /run/www; echo site >/run/www/index.html; busybox httpd -h /run/www");
    hosts.startCluster();
    one.sh("weft network create solo --docker-interfaces one --subnet6 fd00:33::/64");
  }

  @AfterEach
  void reset() {
    one.sh("docker ps -aq | xargs -r docker rm -f; rm -f /etc/docker/daemon.json");
    one.stopDocker();
    one.sh(
        """
        /usr/lib/ufw/ufw-init flush-all
        cp /usr/share/ufw/{ufw.conf,iptables/user*.rules} /etc/ufw
        """);
  }

  @AfterAll
  void stop() {
    if (hosts != null) {
      hosts.close();
    }
  }

  private void startDocker(String... flags) {
    one.startDocker(flags);
    awaitOutput(one, "docker network inspect -f '{{.Driver}}' solo", "weft");
  }

  private void assertClosed(String... targets) {
    for (String target : targets) {
      assertThat(outside.run("curl -sm1 " + target).code()).as(target).isEqualTo(28);
    }
  }

  private boolean getsOut(String container) {
    return one.succeeds(
        "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' %s) curl -sm2 %s"
            .formatted(container, OUTSIDE));
  }

  /** The engine's ip-masq is for the default bridge only, so other networks keep their NAT. */
  @Test
  void routeRulesApplyWhicheverStartedFirstAndAllowedTrafficIsNotLoggedAsBlocked() {
    startDocker("--ip-masq=false");
    one.sh("docker network create plain");
    serve(one, "bridged", "--network plain");
    serve(one, "app", "--network solo -p 8080:80");
    assertThat(List.of("bridged", "app")).allMatch(this::getsOut);

    String enable = "ufw --force enable";
    for (String step : List.of(enable, "/usr/lib/ufw/ufw-init flush-all; " + enable)) {
      one.sh(step + "; ufw route deny out on eth0");
      eventually(() -> assertThat(getsOut("app")).isFalse());
      one.sh("ufw route delete deny out on eth0");
      awaitOutput(one, fetch("app", OUTSIDE), "site");
      eventually(() -> {
        one.sh("iptables -Z ufw-after-logging-forward; " + fetch("app", OUTSIDE));
        assertThat(outside.sh("curl -sSm3 192.0.2.1:8080")).isEqualTo("app");
        assertThat(one.sh("iptables -vS ufw-after-logging-forward"))
            .containsPattern("-c 0 0 .*UFW BLOCK");
      });
    }

    one.sh("ufw default reject routed");
    eventually(() -> assertThat(getsOut("app")).isFalse());
    one.sh("ufw route allow in on wfb+");
    awaitOutput(one, fetch("app", OUTSIDE), "site");
    one.sh("ufw default deny routed");
  }

  @Test
  void withIptablesOffTheInputChainAndPolicyDecideWhoReachesAPort() {
    one.sh("ufw --force enable");
    startDocker("--iptables=false");
    serve(one, "app", "--network solo -l role=app -p 8081:80 -p 8082:80 -p 5000:5000/udp");
    assertThat(one.sh("docker exec app ls /sys/class/net")).doesNotContain("eth1");
    one.sh("ufw allow 8082/tcp; ufw allow 5000/udp; ip address add 192.0.2.101/24 dev eth0");
    awaitOutput(one, "curl -sSm3 localhost:8081", "app");
    awaitOutput(outside, "curl -sSm3 192.0.2.1:8082", "app");
    assertClosed("192.0.2.1:8081");
    one.spawn("udp", DockerGatewayTest.in("app") + DockerGatewayTest.UDP_ECHO + " 5000");
    awaitOutput(
        outside,
        "exec 3<>/dev/udp/192.0.2.101/5000; echo hello >&3; timeout 2 head -n1 <&3",
        "hello");
    assertRefused(one, "docker run --rm -p 8082:80 busybox true", "in use");
    one.sh("docker restart app");
    assertThat(outside.sh("curl -sSm20 192.0.2.1:8082")).isEqualTo("app");

    one.sh(
        "echo '{name: lan, network: solo, select: {role: app}, allow: [{cidr: 192.0.2.254/32}]}'"
            + " | weft policy apply -");
    outside.sh(
        "ip address add 192.0.2.253/24 dev $(ip -o address show to 192.0.2.254 | awk '{print $2}')");
    eventually(() ->
        assertThat(outside.succeeds("curl -sm2 --interface 192.0.2.253 192.0.2.1:8082")).isFalse());
    awaitOutput(outside, "curl -sSm3 192.0.2.1:8082", "app");
    one.sh("weft policy rm lan");

    one.sh("ufw route allow out on eth0");
    assertThat(getsOut("app")).isFalse();
    one.sh("iptables -t nat -A POSTROUTING -o eth0 -j MASQUERADE");
    awaitOutput(one, fetch("app", OUTSIDE), "site");
    one.sh("iptables -t nat -D POSTROUTING -o eth0 -j MASQUERADE");

    one.killAgent();
    assertClosed("192.0.2.1:8081");
    one.startAgent();
    awaitOutput(outside, "curl -sSm3 192.0.2.1:8082", "app");
    assertClosed("192.0.2.1:8081");
    assertThat(String.valueOf(one.client().status().warnings())).doesNotContain("port-conflict");
  }

  @Test
  void aContainerThatStartsWithTheEngineFollowsItsNewSettings() {
    one.sh("ufw --force enable; ufw allow 8084/tcp");
    startDocker();
    serve(one, "app", "--network solo --restart always -p 8083:80 -p [::]:8083:80 -p [::]:8084:80");
    awaitOutput(outside, "curl -sSm3 [2001:db8::1]:8083", "app");

    one.stopDocker();
    one.sh("mkdir -p /etc/docker; echo '{\"ip6tables\": false}' >/etc/docker/daemon.json");
    startDocker();
    awaitOutput(outside, "curl -sSm3 [2001:db8::1]:8084", "app");
    awaitOutput(outside, "curl -sSm3 192.0.2.1:8083", "app");
    assertClosed("[2001:db8::1]:8083");

    // Live restore keeps the container, and so its NAT.
    one.sh(
        "echo '{\"live-restore\": true}' >/etc/docker/daemon.json; kill -HUP $(</run/docker.pid)");
    awaitOutput(one, "docker info -f '{{.LiveRestoreEnabled}}'", "true");
    one.stopDocker();
    startDocker("--iptables=false");
    eventually(() ->
        assertThat(String.valueOf(one.client().status().warnings())).contains("still has NAT"));
    one.sh("docker restart app");
    awaitOutput(one, "curl -sSm3 localhost:8083", "app");
    assertClosed("192.0.2.1:8083");
  }
}
