package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Ingress policy for published ports, with clients on the hosts' router. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerPublishedPortsTest {
  private static final String OFFICE = "198.51.100.7";
  private static final String STRANGER = "192.0.2.254";
  private static final String OFFICE6 = "2001:db8::77";
  private static final String STRANGER6 = "2001:db8::254";

  /** These include every gateway's address, as an office's private range may. */
  private static final String RULES =
      "{cidr: 198.51.100.0/24, ports: [tcp/80, udp/5000]}, {cidr: '2001:db8::77/128'},"
          + " {cidr: 172.16.0.0/12}, {cidr: 10.0.0.0/8}, {cidr: 'fc00::/7'}";

  private DockerHosts hosts;
  private Host one;
  private Host outside;

  @BeforeAll
  void start() throws IOException {
    hosts = DockerHosts.create("published", 1);
    one = hosts.host(1);
    outside = hosts.router();
    outside.sh(
        """
        device=$(ip -o address show to 192.0.2.254 | awk '{print $2}')
        ip address add %s/32 dev $device; ip address add %s/64 dev $device nodad
        """
            .formatted(OFFICE, OFFICE6));
    one.sh("cd /proc/sys/net/ipv6/conf/all; test -e force_forwarding || echo 1 >forwarding");
    one.startDocker();
    hosts.startCluster();
  }

  @AfterEach
  void reset() {
    one.sh("docker ps -aq | xargs -r docker rm -f; weft policy rm db || true");
  }

  @AfterAll
  void stop() {
    if (hosts != null) {
      hosts.close();
    }
  }

  private static String curl(String client, String target) {
    return "curl -sSg --connect-timeout 1 --interface %s %s".formatted(client, target);
  }

  private void assertOnly(String allowed, String denied, String target) {
    awaitOutput(outside, curl(allowed, target), "db");
    assertClosed(denied, target);
  }

  /** A proxy accepts the connection, so the request may time out later. */
  private void assertClosed(String client, String target) {
    assertThat(outside.run(curl(client, target) + " -m 1").code())
        .as("%s to %s", client, target)
        .isEqualTo(28);
  }

  private String apply(String network, String keys) {
    return one.sh(
        "echo \"{name: db, network: %s, select: {app: db}, %s}\" | weft policy apply - 2>&1"
            .formatted(network, keys));
  }

  private void filter(String network) {
    apply(network, "allow: [" + RULES + "]");
  }

  private void restartDocker(String... flags) {
    one.stopDocker();
    one.startDocker(flags);
  }

  @Test
  void theGuideOpensADatabaseToOneOffice() throws IOException {
    List<String> steps =
        new ManualPage("guides/policy.md", "Open a published port to one office").blocks("sh");
    String port = "192.0.2.1:5432";
    one.sh(
        """
        docker import /run/busybox.tar postgres \
          -c 'CMD ["sh", "-c", "echo db >/index.html; exec httpd -f -p 5432 -h /"]'
        """);
    one.sh(steps.get(0));
    // Before Docker 28.1, a connection can precede the router, and then passes no Weft port.
    awaitOutput(one, "docker exec db ip -o -4 address | grep -c eth", "1");
    awaitOutput(outside, curl(OFFICE, port), "db");
    eventually(
        () -> assertThat(one.run("weft policy suggest shop").out()).contains(OFFICE + "/32"));

    one.sh(steps.get(1));
    eventually(() -> assertClosed(STRANGER, port));
    assertOnly(OFFICE, STRANGER, port);
    assertClosed(STRANGER6, "[2001:db8::1]:5432");
    assertThat(one.succeeds("curl -sm1 localhost:5432")).as("the host").isFalse();
    eventually(() ->
        assertThat(one.sh(steps.get(2)))
            .contains("allowed by policy db")
            .containsPattern(OFFICE + ".*db.*allowed")
            .containsPattern(STRANGER + ".*db.*denied"));
    assertThat(one.succeeds("weft policy explain " + STRANGER + " db tcp/5432")).isFalse();
    assertThat(one.run("weft explain " + STRANGER + " db tcp/5432").out())
        .contains("no rule allows this source");

    one.killAgent();
    try {
      assertOnly(OFFICE, STRANGER, port);
      one.sh("nft flush ruleset");
      assertClosed(STRANGER, port);
    } finally {
      one.startAgent();
    }
    assertClosed(STRANGER, port);
    one.sh(steps.get(3));
    awaitOutput(one, "curl -sSm3 localhost:5432", "db");
    one.sh("weft policy rm db; weft policy rm db-host");
    awaitOutput(outside, curl(STRANGER, port), "db");
    restartDocker();
  }

  @Test
  @Tag("slow")
  void everyModeChecksTheRealAddressFromTheFirstPacket() {
    for (String mode : List.of("hidden", "one")) {
      one.sh("weft network create %1$s --docker-interfaces %1$s".formatted(mode));
      filter(mode);
      outside.spawn(
          "knock",
          "bash -c 'while :; do curl -s --connect-timeout 0.02 192.0.2.1:8080; sleep 0.005; done >/run/knock'");
      serve(one, "db", "-l app=db -p 8080:80 -p 5000:5000/udp --network " + mode);
      assertOnly(OFFICE, STRANGER, "192.0.2.1:8080");
      outside.kill("knock");
      assertThat(outside.sh("cat /run/knock")).as(mode).isEmpty();

      one.spawn("udp", DockerGatewayTest.in("db") + DockerGatewayTest.UDP_ECHO + " 5000");
      eventually(() -> assertThat(echoes(OFFICE, 10)).as(mode).isTrue());
      assertThat(echoes(STRANGER, 10)).as(mode).isFalse();
      assertThat(mode.equals("one") || echoes(OFFICE, 4_000)).as("fragments, " + mode).isTrue();
      one.kill("udp");

      String masquerade = "iptables -t nat -%s POSTROUTING -s " + STRANGER + " -j MASQUERADE";
      one.sh(masquerade.formatted("I"));
      assertOnly(OFFICE, STRANGER, "192.0.2.1:8080");
      one.sh(masquerade.formatted("D"));

      serve(one, "web", "-p 8081:80 --network " + mode);
      awaitOutput(outside, curl(STRANGER, "192.0.2.1:8081"), "web");
      awaitOutput(one, "curl -sSm3 localhost:8081", "web");
      outside.sh(
          "mkdir -p /run/www; echo site >/run/www/index.html; busybox httpd -h /run/www || true");
      awaitOutput(one, DockerChecks.fetch("db", STRANGER), "site");
      reset();
    }
  }

  private boolean echoes(String client, int bytes) {
    return outside.succeeds(
        """
        python3 -c 'import socket
        s = socket.socket(type=socket.SOCK_DGRAM); s.bind(("%s", 0)); s.settimeout(1)
        s.sendto(bytes(%d), ("192.0.2.1", 5000)); s.recv(99)'
        """
            .formatted(client, bytes));
  }

  @Test
  @Tag("slow")
  void aSecondNetworkIsNoWayAround() {
    for (String mode : List.of("hidden", "one")) {
      one.sh(
          "for n in a z; do weft network create $n-%1$s --docker-interfaces %1$s; done"
              .formatted(mode));
      filter("z-" + mode);
      serve(one, "db", "-l app=db -p 8080:80 --network a-" + mode);
      one.sh("docker network connect z-%s db".formatted(mode));
      eventually(() -> assertOnly(OFFICE, STRANGER, "192.0.2.1:8080"));
      reset();
    }
    filter("z-hidden");
    serve(one, "db", "-l app=db -p 8080:80 --network z-hidden");
    assertOnly(OFFICE, STRANGER, "192.0.2.1:8080");
    one.sh("docker network create plain; docker network connect plain db");
    assertOnly(OFFICE, STRANGER, "192.0.2.1:8080");
  }

  @Test
  @Tag("slow")
  void proxiesAndIpv6NeverPassAsTheHost() {
    one.sh(
        """
        weft network create proxied --subnet6 fd00:41::/64
        weft network create direct --subnet6 fd00:42::/64 --docker-interfaces one
        """);
    restartDocker("--iptables=false");
    try {
      filter("proxied");
      serve(one, "db", "-l app=db -p 8080:80 --network proxied");
      assertClosed(STRANGER, "192.0.2.1:8080");
      assertClosed(STRANGER6, "[2001:db8::1]:8080");
      eventually(() -> assertThat(one.sh("weft flows")).contains("(host)"));
      apply("proxied", "allow: [{ports: [tcp/80]}]");
      awaitOutput(outside, curl(STRANGER, "192.0.2.1:8080"), "db");
      reset();
      filter("direct");
      serve(one, "db", "-l app=db -p 8080:80 --network direct");
      awaitOutput(outside, curl(OFFICE, "192.0.2.1:8080"), "db");
      assertThat(outside.succeeds(curl(STRANGER, "192.0.2.1:8080") + " -m 1")).isFalse();
      one.sh("docker rm -f db");
    } finally {
      restartDocker();
    }
    serve(one, "db", "-l app=db -p [::]:8080:80 --network direct");
    assertOnly(OFFICE6, STRANGER6, "[2001:db8::1]:8080");
    reset();

    one.sh(
        """
        sysctl -qw net.ipv6.conf.all.forwarding=1; docker network rm docker_gwbridge
        docker network create --ipv6 --subnet fd00:99::/64 docker_gwbridge \\
          -o com.docker.network.bridge.name=docker_gwbridge -o com.docker.network.bridge.enable_icc=false
        """);
    filter("proxied");
    serve(one, "db", "-l app=db -p 8080:80 --network proxied");
    // The rule of an engine that has NAT for IPv6, which Docker 20.10 lacks.
    String nat = "ip6tables -t nat -%s PREROUTING -p tcp --dport 8080 -j DNAT --to [fd00:99::2]:80";
    one.sh(nat.formatted("I"));
    assertOnly(OFFICE6, STRANGER6, "[2001:db8::1]:8080");
    one.sh(nat.formatted("D") + "; docker rm -f db; docker network rm docker_gwbridge");
  }

  @Test
  @Tag("slow")
  void podmansClientsNeverPassAsTheGateway() throws IOException {
    String root = PodmanTest.podman5Root();
    one.sh(
        "weft network create blue; rm -rf /etc/cni; mkdir -p /run/www; echo db >/run/www/index.html;"
            + " install -Dt /etc/cni/net.d "
            + Path.of("../examples/podman/blue.conflist").toAbsolutePath());
    one.sh(
        "echo \"{name: db, network: blue, select: {}, allow: [%s]}\" | weft policy apply -"
            .formatted(RULES));
    String masquerade = "iptables -t nat -%s POSTROUTING -s " + STRANGER + " -j MASQUERADE";
    for (boolean netavark : List.of(false, true)) {
      String podman = netavark ? root + "/usr/bin/podman" : "podman";
      PodmanTest.configure(one, podman, netavark ? "netavark" : "cni", netavark ? root : "");
      if (netavark) {
        one.sh(podman + " network create -d weft blue");
      }
      one.sh(podman + PodmanTest.RUN + "--name db --network blue -p 8080:80" + PodmanTest.SERVER);
      assertOnly(OFFICE, STRANGER, "192.0.2.1:8080");
      one.sh(masquerade.formatted("I"));
      assertOnly(OFFICE, STRANGER, "192.0.2.1:8080");
      one.sh(masquerade.formatted("D") + "; " + podman + " rm -f db");
    }
  }
}
