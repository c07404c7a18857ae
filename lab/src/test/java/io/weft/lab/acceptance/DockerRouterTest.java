package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.address;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.createNetwork;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Containers with one working interface, for which the router stands in on docker_gwbridge. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerRouterTest {
  private static final String OUTSIDE = "192.0.2.254";
  private static final String OUTSIDE6 = "[2001:db8::254]";

  /** Weft goes by a runtime's name alone. */
  private static final String[] FLAGS = {"--live-restore", "--add-runtime", "runsc=runc"};

  private static final String ADDRESSES =
      "ip -o address show scope global | awk '{print $4}' | cut -d/ -f1";

  /** Serves the host's name, the client's address at /cgi-bin/peer, and 2 MB at /big. */
  private static final String SITE =
      """
      mkdir -p /run/www/cgi-bin; cd /run/www; hostname >index.html; head -c 2000000 /dev/zero >big
      printf '#!/bin/sh\\necho; echo $REMOTE_ADDR | sed "s/::ffff://; s/[][]//g"' >cgi-bin/peer
      chmod +x cgi-bin/peer; busybox httpd
      """;

  private DockerHosts hosts;
  private Host one;
  private Host router;

  @BeforeAll
  void start() throws IOException {
    hosts = DockerHosts.create("router");
    one = hosts.host(1);
    router = hosts.router();
    one.startDocker(FLAGS);
    one.sh(
        """
        sysctl -qw net.ipv4.conf.all.rp_filter=1 net.ipv6.conf.all.forwarding=1
        docker network create --ipv6 --subnet 172.30.0.0/16 --subnet fd00:99::/64 \
          -o com.docker.network.bridge.name=docker_gwbridge -o com.docker.network.bridge.enable_icc=false \
          docker_gwbridge
        docker network create plain
        """);
    // Docker 20.10 has no NAT for IPv6.
    router.sh("ip route add fd00:99::/64 via 2001:db8::1");
    hosts.host(2).startDocker();
    hosts.startCluster();
    List.of(one, router).forEach(host -> host.sh(SITE));
    createNetwork(hosts, "blue", "");
    createNetwork(hosts, "dual", "--subnet6 fd00:32::/64");
  }

  @AfterEach
  void removeContainers() {
    assertThat(String.valueOf(one.client().status().warnings())).doesNotContain("docker-address");
    DockerChecks.removePolicy(one, "out");
    DockerChecks.assertCleanAfterRemoval(one);
  }

  @AfterAll
  void stop() {
    if (hosts != null) {
      hosts.close();
    }
  }

  private static String in(String container) {
    return "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' " + container + ") ";
  }

  private List<String> visible(String container) {
    return one.sh(in(container) + ADDRESSES).lines().toList();
  }

  /** The container's addresses on these networks, according to Docker. */
  private List<String> assigned(String container, String... networks) {
    StringBuilder format = new StringBuilder();
    for (String network : networks) {
      format.append(
          "{{with .NetworkSettings.Networks.%s}}{{.IPAddress}} {{.GlobalIPv6Address}} {{end}}"
              .formatted(network));
    }
    return List.of(one.sh("docker inspect -f '" + format + "' " + container).split("\\s+", -1));
  }

  private void assertSees(String container, String... networks) {
    List<String> expected = assigned(container, networks);
    eventually(() -> assertThat(visible(container)).containsExactlyInAnyOrderElementsOf(expected));
  }

  /** Checks both directions and IP versions, after emptying the neighbour caches. */
  private void assertUsesDockersBridge(String container, int port) {
    one.sh("ip neighbour flush dev docker_gwbridge; " + in(container) + "ip neighbour flush all");
    String curl = in(container) + "curl -sSm20 ";
    assertThat(one.sh(curl + OUTSIDE)).isEqualTo("h254");
    assertThat(one.sh(curl + "192.0.2.1/cgi-bin/peer")).startsWith("172.30.");
    eventually(
        () -> assertThat(one.sh(curl + "[2001:db8::1]/cgi-bin/peer")).startsWith("fd00:99:"));
    awaitOutput(router, "curl -sSm3 192.0.2.1:" + port, container);
  }

  @Test
  void theWeftAddressIsTheOnlyOneWithOrWithoutPorts() {
    serve(one, "quiet", "--network blue --expose 80");
    serve(one, "front", "--network dual -p 8080:80 -p 8081:81 -p 8082:82/udp");
    assertSees("quiet", "blue");
    assertSees("front", "dual");
    assertUsesDockersBridge("front", 8080);
    assertThat(one.sh("docker ps --format '{{.Ports}}'"))
        .contains("0.0.0.0:8080->80/tcp", "\n80/tcp");
    assertThat(one.sh("docker exec quiet ip route get " + OUTSIDE))
        .contains("src " + address(one, "quiet"));
    for (String name : List.of("quiet", "front")) {
      awaitOutput(one, fetch(name, OUTSIDE6), "h254");
      one.sh(in(name) + "ping -c1 -W20 -s 4000 " + OUTSIDE);
      assertThat(one.sh(in(name) + "ip route; " + in(name) + "ip -6 route")).doesNotContain("eth1");
    }

    one.sh("docker exec front httpd -h /tmp -p " + address(one, "front") + ":81");
    awaitOutput(router, "curl -sSm3 192.0.2.1:8081", "front");
    one.spawn(
        "udp",
        in("front")
            + "dnsmasq -k -C /dev/null --no-resolv --pid-file= --interface=eth0 -p 82 --host-record=a.test,203.0.113.7");
    awaitOutput(router, "dig +short +tries=1 -p 8082 @192.0.2.1 a.test", "203.0.113.7");
    one.kill("udp");
    assertThat(one.sh("weft explain quiet " + OUTSIDE + " tcp/80")).endsWith("no problem found");
  }

  @Test
  void fromDocker28TheFirstInstructionSeesNoOtherAddress() {
    // On older engines the agent races the process, whose connections must survive that.
    boolean synchronous = one.dockerVersion() >= 28;
    for (int i = 0; i < 5; i++) {
      String output =
          one.sh(
              "docker run --rm --network blue -p 80 busybox sh -c 'ip -o address; wget -qO- %s/big | wc -c'"
                  .formatted(OUTSIDE));
      assertThat(output).endsWith("\n2000000");
      if (synchronous) {
        assertThat(output).doesNotContain("172.30.", "fd00:99:");
      }
    }
  }

  @Test
  void theAddressStaysHiddenAsNetworksComeAndGo() {
    serve(one, "app", "--network blue -p 8080:80");
    assertSees("app", "blue");
    one.sh("docker network connect plain app");
    assertSees("app", "blue", "plain");
    awaitOutput(one, fetch("app", OUTSIDE), "h254");
    one.sh("docker network disconnect plain app");
    assertSees("app", "blue");
    assertUsesDockersBridge("app", 8080);

    one.sh("docker network connect dual app");
    assertSees("app", "blue", "dual");
    one.sh("docker network disconnect blue app");
    assertSees("app", "dual");
    assertUsesDockersBridge("app", 8080);

    one.sh("docker network disconnect dual app; docker network connect blue app");
    assertSees("app", "blue");
    one.sh("docker restart app");
    assertSees("app", "blue");
    assertUsesDockersBridge("app", 8080);
  }

  @Test
  void aBridgeHasTheDefaultRouteUnlessAPriorityIsGiven() {
    boolean priorities = one.dockerVersion() >= 28;
    if (priorities) {
      serve(one, "app", "--restart always --network plain --network name=dual,gw-priority=1");
    } else {
      serve(one, "app", "--network plain");
      one.sh("docker network connect dual app");
    }
    String route = "docker exec app ip route get " + OUTSIDE + " | grep -oP 'src \\K\\S+'";
    assertThat(one.sh(route)).isEqualTo(assigned("app", priorities ? "dual" : "plain").getFirst());
    assertSees("app", "dual", "plain");
    if (priorities) { // a booting engine starts it before the agent can query the API
      one.sh("docker stop app");
      one.stopDocker();
      one.startDocker(FLAGS);
      eventually(() -> assertThat(one.sh(route)).isEqualTo(assigned("app", "dual").getFirst()));
    }
  }

  @Test
  void aRuntimeThatCopiesTheInterfacesFindsThemReady() {
    serve(one, "quiet", "--network dual --runtime runsc");
    serve(one, "front", "--network dual --runtime runsc -p 8080:80");
    assertSees("front", "dual");
    assertThat(one.sh("docker exec front ls /sys/class/net").contains("eth1"))
        .as("an older engine would start it before the router takes over")
        .isEqualTo(one.dockerVersion() >= 28);
    awaitOutput(router, "curl -sSm3 192.0.2.1:8080", "front");
    awaitOutput(one, fetch("quiet", "front"), "front");
  }

  @Test
  @Tag("slow")
  void aLiveRestoreAndAnAbsentAgentChangeNothing() {
    serve(one, "app", "--network dual -p 8080:80");
    assertSees("app", "dual");
    router.spawn("echo", "busybox nc -l -p 7000 -e cat");
    eventually(() -> assertThat(router.sh("ss -ltn")).contains(":7000"));
    one.sh("docker exec -d app sh -c 'touch /in; tail -f /in | nc " + OUTSIDE + " 7000 >/out'");
    List<Runnable> steps =
        List.of(
            () -> {},
            one::killAgent,
            one::startAgent,
            () -> {
              one.stopDocker();
              one.startDocker(FLAGS);
            });
    for (int i = 0; i < steps.size(); i++) {
      steps.get(i).run();
      assertSees("app", "dual");
      assertUsesDockersBridge("app", 8080);
      one.sh("docker exec app sh -c 'echo " + i + " >>/in'");
      awaitOutput(one, "docker exec app tail -n1 /out", Integer.toString(i));
    }

    // Both fail if the restored engine has lost track of the interface.
    assertThat(
            one.sh(
                "curl -sSf --unix-socket /run/docker.sock 'localhost/containers/app/stats?stream=0&one-shot=1'"))
        .contains("\"eth1\"");
    one.sh("docker network connect plain app");
    assertThat(one.sh("docker exec app ls /sys/class/net")).doesNotContain("eth1");
    one.sh("docker network disconnect plain app");
    assertSees("app", "dual");

    awaitOutput(one, fetch("app", OUTSIDE), "h254");

    one.killAgent();
    one.sh("ip link delete wfu0");
    one.startAgent();
    awaitOutput(one, fetch("app", OUTSIDE), "h254");
    assertUsesDockersBridge("app", 8080);
  }

  @Test
  void aDeletedUplinkIsRepairedWhileTheAgentRuns() {
    serve(one, "app", "--network blue");
    awaitOutput(one, fetch("app", OUTSIDE), "h254");
    one.sh("ip link delete wfu0");
    awaitOutput(one, fetch("app", OUTSIDE), "h254");
  }

  @Test
  void onlyARuleForExactlyTheGatewayOpensTheHostThere() {
    String gateway = one.sh("docker network inspect -f '{{(index .IPAM.Config 0).Gateway}}' blue");
    String policy =
        "echo '{name: out, network: blue, select: {}, egress: [{cidr: %s}, {cidr: 192.0.2.0/24}]}' | weft policy apply -";
    one.sh(policy.formatted("10.0.0.0/8"));
    serve(one, "job", "--network blue");
    awaitOutput(one, fetch("job", OUTSIDE), "h254");
    assertThat(one.succeeds(in("job") + "curl -sm1 " + gateway)).isFalse();
    one.sh(policy.formatted(gateway + "/32"));
    awaitOutput(one, fetch("job", gateway), "h1");
  }

  @Test
  void anUplinkThatAppearsWithoutTheAgentIsClosedAndLaterTakenOver() {
    one.sh(
        "echo '{name: out, network: blue, select: {}, allow: [{cidr: 192.0.2.2/32}]}' | weft policy apply -");
    serve(one, "db", "--network blue -p 8080:80");
    one.sh("docker network connect plain db");
    awaitOutput(one, "docker exec db ls /sys/class/net | grep -c eth", "2");
    one.killAgent();
    try {
      one.sh("timeout 100 docker network disconnect plain db");
      assertThat(visible("db")).anyMatch(ip -> ip.startsWith("172.30."));
      assertThat(hosts.host(2).succeeds("curl -sm1 192.0.2.1:8080")).isFalse();
      assertThat(router.succeeds("curl -sm1 192.0.2.1:8080")).isFalse();
      one.sh(in("db") + "ip route delete default"); // as a VPN client does
    } finally {
      one.startAgent();
    }
    assertSees("db", "blue");
    one.sh(
        in("db")
            + "ip route replace default via $(docker network inspect -f '{{(index .IPAM.Config 0).Gateway}}' blue)");
    awaitOutput(hosts.host(2), "curl -sSm3 192.0.2.1:8080", "db");
    assertThat(router.succeeds("curl -sm1 192.0.2.1:8080")).isFalse();
  }

  @Test
  void theRouterLeadsToNoOtherNetwork() {
    serve(one, "left", "--network blue");
    serve(one, "right", "--network dual");
    awaitOutput(one, fetch("left", OUTSIDE), "h254");
    awaitOutput(one, fetch("right", OUTSIDE), "h254");
    for (String target : List.of(address(one, "right"), outerAddress(one, "right"))) {
      assertThat(one.succeeds(in("left") + "curl -sm1 " + target)).as(target).isFalse();
    }
    serve(one, "foreign", "--network docker_gwbridge");
    one.sh("iptables -I FORWARD -j ACCEPT"); // as after a flush of Docker's rules
    try {
      assertThat(one.succeeds(in("foreign") + "curl -sm1 " + outerAddress(one, "right"))).isFalse();
      assertThat(one.succeeds(in("left") + "curl -sm1 " + outerAddress(one, "foreign"))).isFalse();
    } finally {
      one.sh("iptables -D FORWARD -j ACCEPT");
    }
    one.sh(in("left") + "ip address add %s/32 dev eth0".formatted(address(one, "right")));
    assertThat(
            one.succeeds(
                in("left")
                    + "curl -sm1 --interface %s %s".formatted(address(one, "right"), OUTSIDE)))
        .as("with its neighbour's address")
        .isFalse();
  }

  /** The address that Docker gave a container on docker_gwbridge. */
  static String outerAddress(Host host, String container) {
    return host.sh(
        "docker network inspect -f \"{{(index .Containers \\\"$(docker inspect -f {{.Id}} %s)\\\").IPv4Address}}\" docker_gwbridge | cut -d/ -f1"
            .formatted(container));
  }

  @Test
  void theRouterNeverAnswersForAFormerOwnerOfAnAddress() {
    serve(one, "former", "--network blue");
    String outer = outerAddress(one, "former");
    awaitOutput(one, "curl -sSm3 " + outer, "former");
    // Without the agent, nobody can remove the translation.
    one.killAgent();
    try {
      one.sh("kill -KILL $(docker inspect -f {{.State.Pid}} former)");
      eventually(
          Duration.ofMinutes(3),
          () -> serve(one, "heir-$RANDOM", "-l heir --network docker_gwbridge --ip " + outer));
      one.sh("ip neighbour flush dev docker_gwbridge");
      assertThat(one.sh("busybox arping -c3 -w4 -I docker_gwbridge " + outer + " || true"))
          .contains("reply from")
          .doesNotContain("0e:77:66:74");
      eventually(() -> assertThat(one.sh("curl -sSm3 " + outer)).startsWith("heir"));
    } finally {
      one.startAgent();
    }
  }

  @Test
  void aNodeThatMovesDockersResolverAsKindDoesKeepsWeftsNames() {
    serve(hosts.host(2), "remote", "--network blue");
    serve(one, "node", "--network blue --cap-add NET_ADMIN");
    assertSees("node", "blue");
    awaitOutput(one, fetch("node", "remote"), "remote");
    one.sh(
        """
        gateway=$(%1$s ip route show default | cut -d' ' -f3)
        %1$s iptables-save -t nat | sed "s/-d 127.0.0.11/-d $gateway/; s/source :53/source $gateway:53/" >/run/moved
        grep -q "source $gateway:53" /run/moved; %1$s iptables-restore /run/moved
        docker exec node sh -c "echo nameserver $gateway >/etc/resolv.conf"
        """
            .formatted(in("node")));
    awaitOutput(one, fetch("node", "remote"), "remote");
    hosts.host(2).sh("docker rm -f remote");
  }

  @Test
  void libtorrentAnnouncesToATracker() {
    Prerequisite.TOOLS.require(
        one.succeeds("/usr/bin/python3 -c 'import libtorrent'"), "install python3-libtorrent");
    router.sh("printf d8:intervali900e5:peers0:e >/run/www/announce");
    serve(one, "torrent", "--network blue -p 6881:6881");
    assertSees("torrent", "blue");
    one.sh(
        in("torrent")
            + """
            timeout 60 /usr/bin/python3 -c 'import libtorrent as lt
            off = dict.fromkeys(["enable_dht", "enable_lsd", "enable_upnp", "enable_natpmp"], False)
            session = lt.session({**off, "alert_mask": lt.alert_category.tracker})
            magnet = lt.parse_magnet_uri("magnet:?xt=urn:btih:" + "12" * 20 + "&tr=http://192.0.2.254/announce")
            magnet.save_path = "/run"
            session.add_torrent(magnet)
            while not any(isinstance(alert, lt.tracker_reply_alert) for alert in session.pop_alerts()):
                session.wait_for_alert(200)'
            """);
  }

  @Test
  void policyFlowsAndLimitsCoverTheWayOut() {
    one.sh(
        "echo '{name: out, network: dual, select: {app: job}, egress: [{cidr: 192.0.2.0/24, ports: [tcp/80]}, {cidr: \"2001:db8::1/128\"}]}' | weft policy apply -");
    // A namespace inherits these settings from the machine, where load balancers need them.
    serve(
        one,
        "job",
        "--network dual -p 8080:80 -l app=job -l weft.egress-bandwidth=5M --sysctl net.ipv4.conf.all.arp_ignore=1 --sysctl net.ipv4.conf.all.arp_announce=2");
    assertSees("job", "dual");
    awaitOutput(one, fetch("job", OUTSIDE), "h254");
    eventually(() -> assertUsesDockersBridge("job", 8080));
    assertThat(one.succeeds("docker exec job ping -c1 -W1 " + OUTSIDE)).isFalse();
    assertThat(one.succeeds(in("job") + "curl -sm1 " + OUTSIDE6)).isFalse();
    eventually(() -> assertThat(one.sh("weft flows")).containsPattern("job.*" + OUTSIDE));
    eventually(() -> assertThat(one.sh("weft flows --denied")).containsPattern("job.*" + OUTSIDE));

    String sent = "tc -s qdisc | grep -A1 'rate 5Mbit' | grep -oP 'Sent \\K\\d+'";
    long before = Long.parseLong(one.sh(sent));
    one.sh("docker exec job sh -c 'head -c 300000 /dev/zero >/tmp/data'");
    router.sh("curl -sSf -m 60 -o /dev/null 192.0.2.1:8080/data");
    assertThat(Long.parseLong(one.sh(sent))).isGreaterThan(before + 300_000);
  }

  @Test
  void aBackendThatSeesRoutedClientsKeepsItsOwnWayOut() {
    serve(
        one, "web", "--network blue -p 8080:80 -l app=web --sysctl net.ipv4.conf.all.rp_filter=1");
    one.sh("docker cp /run/www/cgi-bin web:/tmp");
    one.sh(
        "weft service create real --network blue --select app=web --port 80 --publish 9000 --preserve-client");
    for (String host : List.of("192.0.2.1", "192.0.2.2")) {
      awaitOutput(router, "curl -sSm3 " + host + ":9000/cgi-bin/peer", OUTSIDE);
    }
    assertSees("web", "blue");
    assertUsesDockersBridge("web", 8080);
    one.sh("weft service rm real");
  }

  @Test
  void aWireGuardClientTunnelsEverythingAfterFlushingItsFirewall() {
    Path programs = Path.of(System.getenv().getOrDefault("HOST_SOFTWARE", ""), "resolvers/usr/bin");
    new Prerequisite("docker")
        .require(
            Files.exists(programs.resolve("wg-quick")),
            "run testing/host-software/fetch DIR and set HOST_SOFTWARE=DIR");
    String path = "export PATH=" + programs + ":$PATH; ";
    String[] keys =
        router
            .sh(path + "for _ in 1 2; do key=$(wg genkey); echo $key; echo $key | wg pubkey; done")
            .split("\n", -1);
    router.spawn("wireguard", "env PATH=" + programs + ":$PATH wireguard-go -f wg0");
    eventually(() -> router.sh(path + "wg show wg0"));
    router.sh(
        path
            + """
            wg set wg0 listen-port 51820 private-key <(echo %s) peer %s allowed-ips 10.200.0.2
            ip address add 10.200.0.1/24 dev wg0; ip link set wg0 up
            """
                .formatted(keys[0], keys[3]));
    serve(
        one,
        "vpn",
        "--network blue -p 8080:80 --cap-add NET_ADMIN --sysctl net.ipv4.conf.all.src_valid_mark=1");
    String own = address(one, "vpn");
    eventually(() -> assertThat(visible("vpn")).containsOnly(own));
    // VPN images find their way out like this.
    awaitOutput(
        one,
        in("vpn")
            + "sh -c \"ip -4 -o address show \\$(ip route | grep -oP 'default.* dev \\K\\w+')\" | awk '{print $4}'",
        own + "/16");

    one.sh(in("vpn") + "nft flush ruleset");
    assertUsesDockersBridge("vpn", 8080);
    one.sh(
        path
            + """
            printf '[Interface]\\nPrivateKey=%s\\nAddress=10.200.0.2/24\\n' >/run/wg1.conf
            printf '[Peer]\\nPublicKey=%s\\nEndpoint=%s:51820\\nAllowedIPs=0.0.0.0/0\\n' >>/run/wg1.conf
            """
                .formatted(keys[2], keys[1], OUTSIDE)
            + in("vpn")
            + "wg-quick up /run/wg1.conf");
    awaitOutput(one, fetch("vpn", OUTSIDE + "/cgi-bin/peer"), "10.200.0.2");

    // Without the tunnel's route, a socket that is bound to its address reaches nothing.
    one.sh(in("vpn") + "ip route flush table 51820");
    assertThat(one.succeeds(in("vpn") + "curl -sm2 --interface 10.200.0.2 " + OUTSIDE)).isFalse();
    one.sh(path + in("vpn") + "wg-quick down /run/wg1.conf");
    router.kill("wireguard");
  }

  @Test
  void aNestedEngineDownloadsAndPublishesPorts() {
    serve(one, "outer", "--network blue -p 8080:8000 --cap-add NET_ADMIN");
    String own = address(one, "outer");
    eventually(() -> assertThat(visible("outer")).containsOnly(own));
    // Only the network is nested, since a machine need not allow privileged containers.
    one.spawn(
        "nested",
        in("outer")
            + "dockerd -H unix:///run/nested.sock --pidfile /run/nested.pid --exec-root /run/nested"
            + " --data-root /var/lib/nested --exec-opt native.cgroupdriver=cgroupfs"
            + " --cgroup-parent $(cat /run/cgroup-parent)");
    String docker = "docker -H unix:///run/nested.sock ";
    eventually(() -> one.sh(docker + "import /run/busybox.tar busybox"));
    router.sh(
        "ethtool -K port1 tso off gso off; iptables -I INPUT -p icmp --icmp-type fragmentation-needed -j DROP");
    try {
      assertThat(
              one.sh(docker + "run --rm busybox timeout 60 wget -qO- " + OUTSIDE + "/big | wc -c"))
          .isEqualTo("2000000");
      one.sh(docker + "run -d --name inner --hostname inner -p 8000:80" + DockerChecks.SERVER);
      awaitOutput(router, "curl -sSm3 192.0.2.1:8080", "inner");
      awaitOutput(
          hosts.host(2),
          "docker run --rm --network blue busybox timeout 5 wget -qO- outer:8000",
          "inner");
    } finally {
      one.sh(docker + "rm -f inner; kill $(cat /run/nested.pid)");
      router.sh("iptables -F INPUT");
    }
  }
}
