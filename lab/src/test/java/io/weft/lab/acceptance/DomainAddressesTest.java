package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The ways to an allowed name's address other than an ordinary lookup at 127.0.0.11. */
@Tag("ci")
@SharedDockerPair.Use
class DomainAddressesTest {
  private static final String RUN = "docker run --network jobs --label app=ci ";
  private static final String ADDED =
      "--add-host Added.example.com:198.51.100.20 --add-host added.example.org:198.51.100.21 --add-host host.docker.internal:host-gateway ";
  private static final String JOB = "nsenter --net=/run/job.net ";
  private static final String NESTED = "ip netns exec nested ";
  private static final String INNER = "docker -H unix:///run/inner.sock ";
  private static final String DIG = "dig -r +tries=1 +time=10 ";

  @Test
  void everyAddressOfAnAllowedNameWorks(DockerHosts hosts) throws Exception {
    Instant started = Instant.now();
    Host host = hosts.host(1);
    // dnsmasq accepts TCP only on the addresses of an interface.
    hosts.router().sh("for ip in 203.0.113.54 198.51.100.53; do ip address add $ip dev lo; done");
    Internet internet =
        new Internet(
            hosts,
            "host-record=www.example.com,198.51.100.1",
            "host-record=step.example.com,198.51.100.2",
            "host-record=ns.example.net,198.51.100.53",
            "host-record=direct.example.org,198.51.100.3");
    internet.connect(host);
    host.spawn(
        "tools",
        "sh -c 'mkdir -p /run/www; echo tools >/run/www/index.html; exec busybox httpd -f -p 8099 -h /run/www'");
    host.sh(
        """
        echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
        weft network create jobs --subnet 10.70.0.0/16 --subnet6 fd00:70::/64
        """);
    until("Docker has the network", () -> host.succeeds("docker network inspect jobs"));
    host.sh(RUN + ADDED + "-d --name job busybox sleep 3600");
    nestNamespace(host);
    nestEngine(host);
    assertSuggestionHasTheNames(host, started);
    host.sh(
        """
        weft policy apply - <<END
        name: ci
        network: jobs
        select: {app: ci}
        egress:
          - {domain: "*.example.com", ports: [tcp/80]}
          - {domain: host.docker.internal, private: [172.16.0.0/12], ports: [tcp/8099]}
          - {domain: ns.example.net, ports: [tcp/53]}
          - {cidr: 203.0.113.54/32, ports: [tcp/53]}
        END
        """);
    assertOutsideServersAreReplaced(host);
    assertAllowedServersAreReached(host);
    assertBuildStepReachesItsSite(host);
    assertAddedHostsOpen(host);
    assertOutsideServersAreReplaced(host);
    assertThat(internet.queries()).doesNotContain("secret.example.org");
  }

  /** Gives the job a bridge with NAT and a namespace behind it, as a nested engine does. */
  private static void nestNamespace(Host host) {
    host.sh(
        """
        ln -s $(docker inspect -f '{{.NetworkSettings.SandboxKey}}' job) /run/job.net
        ip netns add nested
        nsenter --net=/run/job.net sh -e <<END
        echo 1 | tee /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv6/conf/all/forwarding
        echo 0 | tee /proc/sys/net/ipv6/conf/default/disable_ipv6 /proc/sys/net/ipv6/conf/default/accept_dad
        ip -6 route replace default dev eth0
            ip link add br0 up type bridge
        ip address add 172.30.0.1/24 dev br0
        ip address add fd30::1/64 dev br0 nodad
        ip link add veth0 up master br0 type veth peer eth0 netns nested
        nft 'table ip engine { chain out { type nat hook postrouting priority 100; ip saddr 172.30.0.0/24 masquerade; }; }'
        END
        ip -n nested -batch - <<END
        link set eth0 up
        address add 172.30.0.2/24 dev eth0
        address add fd30::2/64 dev eth0 nodad
        route add default via 172.30.0.1
        route add ::/0 via fd30::1
        END
        """);
  }

  /** Starts a second engine in the job's network namespace, as Docker-in-Docker does. */
  private static void nestEngine(Host host) throws Exception {
    host.spawn(
        "inner",
        JOB
            + "unshare --mount sh -c 'mount -t tmpfs plugins /run/docker/plugins; exec dockerd -H unix:///run/inner.sock --pidfile /run/inner.pid --data-root /var/lib/inner --exec-root /run/inner --storage-driver vfs --exec-opt native.cgroupdriver=cgroupfs --cgroup-parent $(cat /run/cgroup-parent) --bip 172.31.0.1/24 --dns "
            + Internet.RESOLVER
            + "'");
    until("the inner engine runs", () -> host.succeeds(INNER + "version"));
    host.sh(INNER + "import /run/busybox.tar busybox");
  }

  private static void assertSuggestionHasTheNames(Host host, Instant started) {
    assertBuildStepReachesItsSite(host);
    host.sh("docker exec job timeout 60 wget -qO- added.example.com");
    host.sh(NESTED + DIG + "+tcp @192.0.2.254 www.example.com");
    DockerChecks.eventually(() ->
        assertThat(host.sh("weft policy suggest jobs --domains" + DockerChecks.since(started)))
            .contains("step.example.com", "added.example.com", "www.example.com")
            .doesNotContain("198.51.100.", "added.example.org"));
  }

  private static void assertBuildStepReachesItsSite(Host host) {
    assertThat(
            host.sh(
                "printf 'FROM busybox\\nRUN timeout 60 wget -qO- step.example.com' | DOCKER_BUILDKIT=0 "
                    + INNER
                    + "build --no-cache -"))
        .contains("hello from step.example.com");
  }

  private static void assertOutsideServersAreReplaced(Host host) throws Exception {
    // Only Weft knows this name. The fixed port stands for a client that keeps its socket.
    until(
        "Weft responds",
        () ->
            host.succeeds(
                NESTED + DIG + "+time=1 +short -b '0.0.0.0#5300' @192.0.2.254 job | grep ^10.70"));
    for (String client : List.of(JOB, NESTED)) {
      for (String server : List.of("@203.0.113.53", "@2001:db8:100::53")) {
        for (String transport : List.of(" +notcp ", " +tcp ")) {
          String dig = client + DIG + server + transport;
          assertThat(host.sh(dig + "+short www.example.com")).as(dig).isEqualTo("198.51.100.1");
          assertThat(host.sh(dig + "secret.example.org")).as(dig).contains("NXDOMAIN");
        }
      }
    }
  }

  private static void assertAllowedServersAreReached(Host host) {
    host.sh(JOB + DIG + "@127.0.0.11 ns.example.net");
    for (String client : List.of(JOB, NESTED)) {
      for (String server : List.of("@203.0.113.54", "@198.51.100.53")) {
        String dig = client + DIG + server + " direct.example.org";
        assertThat(host.sh(dig + " +tcp")).as(dig).contains("198.51.100.3");
        assertThat(host.sh(dig)).as("no rule allows UDP").contains("NXDOMAIN");
      }
    }
  }

  private static void assertAddedHostsOpen(Host host) throws Exception {
    String fetch = " timeout 30 wget -qO- added.example.com host.docker.internal:8099";
    for (String container : List.of("docker exec job", RUN + ADDED + "--rm busybox")) {
      assertThat(host.sh(container + fetch)).isEqualTo("hello from added.example.com\ntools");
    }
    host.sh("docker exec job sh -c 'echo 198.51.100.22 edited.example.com >>/etc/hosts'");
    host.killAgent();
    host.startAgent();
    assertThat(host.sh("docker exec job" + fetch)).endsWith("tools");
    String attempt = "docker exec job timeout 1 wget -qO- ";
    assertThat(host.succeeds(attempt + "added.example.org")).isFalse();
    host.sh(
        "echo '{name: more, network: jobs, select: {}, egress: [{domain: added.example.org}]}' | weft policy apply -");
    until("the new rule opens it", () -> host.succeeds(JOB + "curl -m 2 198.51.100.21"));
    assertThat(host.succeeds(attempt + "edited.example.com")).isFalse();
  }
}
