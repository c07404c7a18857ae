package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.assertRefused;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Programs;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** One real engine that is reconfigured, restarted, and left without Weft. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerEngineTest {
  private static final String DEFAULT = "--default-network-opt=bridge=com.docker.network.";
  private static final String NETWORKS = "docker network ls -f driver=weft --format '{{.Name}}'";
  private static final String SANDBOX_LINKS = "/run/docker/plugins/weft.sock.netns";
  private static final String DIG = " dig +short @127.0.0.11 ";
  private static final String SPEC = "/etc/docker/plugins/weft.json";

  private DockerHosts hosts;
  private Host host;

  @BeforeAll
  void start() throws IOException {
    hosts = DockerHosts.create("engine", 1);
    host = hosts.host(1);
    host.startDocker();
    host.sh("weft init");
    host.startAgent();
    host.sh("weft network create blue; weft network create spare");
    awaitOutput(host, NETWORKS, "blue\nspare");
  }

  @AfterEach
  void removeContainers() {
    DockerChecks.assertCleanAfterRemoval(host);
  }

  @AfterAll
  void stop() {
    if (hosts != null) {
      hosts.close();
    }
  }

  private void restartDocker(String... flags) {
    host.stopDocker();
    host.startDocker(flags);
  }

  private String warnings() {
    return String.valueOf(host.client().status().warnings());
  }

  private void assertLoopbackOnly(String container, int port) {
    awaitOutput(host, "curl -sSm3 127.0.0.1:" + port, container);
    for (String address : List.of("192.0.2.1", "[2001:db8::1]")) {
      assertRefused(hosts.router(), "curl -sSm3 " + address + ":" + port, "connect");
    }
    assertRefused(
        host,
        DockerGatewayTest.in(container) + "ping -c2 -i0.2 -W1 -M do -s 1273 192.0.2.254 >&2",
        "1300");
  }

  @Test
  void anImageCannotRaiseTheNetworksBandwidthDefault() {
    host.sh("docker network create -d weft --ipam-driver weft -o egress-bandwidth=5M slow");
    serve(host, "own", "--network slow -l weft.egress-bandwidth=1G -l weft.wieght=2");
    host.sh("docker commit own greedy; docker run -d --name heir --network slow greedy");
    host.sh("weft network update slow --ingress-bandwidth 7M");
    awaitOutput(host, "weft endpoint inspect heir | grep -c weft.image.egress", "1");
    assertThat(host.sh("weft endpoint inspect heir")).contains("egressBandwidth: 5mbit");
    assertThat(host.sh("weft endpoint inspect own"))
        .contains("ingressBandwidth: 7mbit", "egressBandwidth: 1gbit");
    assertThat(warnings()).contains("unknown label weft.wieght; did you mean 'weft.weight'?");
    assertThat(host.run("weft explain own heir").out()).contains("egress-bandwidth 5mbit");
    host.sh("docker commit own gone; docker create --name orphan --network slow gone");
    host.sh("docker rmi -f gone; docker start orphan");
    awaitOutput(host, "weft endpoint inspect orphan | grep -c 'egress-bandwidth'", "1");
    assertThat(host.sh("weft endpoint inspect orphan")).contains("egressBandwidth: 5mbit");
    host.sh("docker rm -f own heir orphan; weft network rm slow");
    awaitOutput(host, NETWORKS, "blue\nspare");
  }

  @Test
  @Tag("slow")
  void theGatewayBridgeFollowsTheEnginesDefaults() {
    serve(host, "old", "--network blue --restart always -p 8080:80");
    host.sh("weft network update spare --docker-interfaces one");
    serve(host, "single", "--network spare --restart always -p 8083:80");
    int version = host.dockerVersion();
    if (version < 24) {
      restartDocker("--ip=127.0.0.1", "--mtu=1300");
    } else {
      restartDocker(
          DEFAULT + "bridge.host_binding_ipv4=127.0.0.1",
          DEFAULT + "driver.mtu=1300",
          DEFAULT + "enable_ipv6=true");
    }
    assertRefused(
        host, "docker run --rm --network blue -p 8081:80 busybox true", "host_binding_ipv4");
    host.sh("docker run --rm --network blue -p 127.0.0.1:8081:80 busybox true");
    eventually(() -> assertThat(warnings()).contains("docker-defaults-ignored"));
    awaitOutput(host, "curl -sSm3 127.0.0.1:8080", "old");
    for (String address : List.of("192.0.2.1", "[2001:db8::1]")) {
      assertThat(hosts.router().succeeds("curl -sm1 " + address + ":8080")).as(address).isFalse();
    }

    eventually(() -> assertRefused(hosts.router(), "curl -sSm3 192.0.2.1:8083", "connect"));
    awaitOutput(host, "curl -sSm3 127.0.0.1:8083", "single");
    serve(host, "later", "--network spare");
    for (String name : List.of("single", "later")) {
      eventually(() ->
          assertThat(
                  host.sh(
                      "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' %s) ip route get 192.0.2.254"
                          .formatted(name)))
              .contains("mtu 1300"));
    }
    host.sh("docker rm -f single later; weft network update spare --docker-interfaces hidden");
    host.sh("docker restart old");
    assertLoopbackOnly("old", 8080);
    eventually(() -> assertThat(warnings()).doesNotContain("docker-defaults-ignored"));
    assertThat(host.succeeds("docker exec old ping -c1 -w10 2001:db8::254"))
        .as("IPv6 can be a default from Docker 27 on")
        .isEqualTo(version >= 27);

    assertThat(host.succeeds("docker run --rm --network blue busybox ping -c1 -w10 2001:db8::254"))
        .as("also without -p")
        .isEqualTo(version >= 27);
    host.sh("docker rm -f old; docker network rm docker_gwbridge");
    serve(host, "fresh", "--network blue -p 8082:80");
    assertLoopbackOnly("fresh", 8082);

    restartDocker();
    host.sh("docker start fresh");
    awaitOutput(hosts.router(), "curl -sSm3 192.0.2.1:8082", "fresh");
  }

  @Test
  void aBridgesRestrictionsAreNotIgnored() {
    for (String option :
        List.of("host_binding_ipv4=127.0.0.1", "enable_icc=false", "enable_ip_masquerade=0")) {
      assertRefused(
          host,
          "docker network create -d weft --ipam-driver weft -o com.docker.network.bridge."
              + option
              + " bad",
          option + " has no effect");
    }
  }

  @Test
  void aContainerOnTwoNetworksDoesNotConflictWithItsOwnLabels() {
    host.sh(
        "weft network update spare --label-services; weft network update blue --label-services");
    host.sh(
        "docker create --name both --hostname both --network spare -l weft.service.name=site -l weft.service.ports=80"
            + DockerChecks.SERVER);
    host.sh("docker network connect blue both; docker start both");
    awaitOutput(host, fetch("both", "site"), "both");
    assertThat(warnings()).doesNotContain("differently");
  }

  private List<String> backends() {
    return host.client().services().services().stream()
        .flatMap(service -> service.backends().stream())
        .map(backend -> backend.name() + " " + backend.state())
        .toList();
  }

  /** A new backend is healthy only after a report from the current engine. */
  private void assertBackend(String expected) {
    serve(host, "witness", "--network blue -l app=web");
    eventually(() -> assertThat(backends()).contains("witness healthy"));
    assertThat(backends()).contains(expected);
    host.sh("docker rm -f witness");
  }

  @Test
  @Tag("slow")
  void backendStatesSurviveRestartsOfTheEngineAndTheAgent() {
    host.sh("weft service create door --network blue --select app=web --port 80 --health none");
    serve(host, "again", "--network blue -l app=web --restart always");
    restartDocker("--live-restore");
    eventually(() -> assertThat(backends()).anyMatch(backend -> backend.startsWith("again ")));
    assertBackend("again healthy");

    // Only the first check ends, so a restored container stays "starting".
    serve(
        host,
        "checked",
        "--network blue -l app=web --health-interval 200ms --health-timeout 1h --health-cmd 'mkdir /once || sleep 3600'");
    eventually(() -> assertThat(backends()).contains("checked healthy"));
    host.killDocker();
    host.startDocker("--live-restore");
    host.sh("docker update --restart no checked"); // refreshes the engine's listing
    assertBackend("checked healthy");

    host.killAgent();
    host.sh("docker kill --signal TERM again"); // which httpd ignores as PID 1
    host.startAgent();
    assertBackend("again draining");

    removeContainers();
    restartDocker();
  }

  /** As Ubuntu's snap has it: a mount namespace that outlives the engine, with its daemon.json. */
  private void createEngineMounts() {
    host.sh("mkdir -p /run/snap.docker/config; rm -f /run/snap.docker/ready");
    host.spawn(
        "mounts",
        """
        unshare -m --propagation slave sh -ec 'cd /run/snap.docker; mount -t tmpfs config config
          echo "$0" >config/daemon.json; touch ready; exec sleep infinity' \\
          '{"dns": ["192.0.2.254"], "live-restore": true}'
        """);
    eventually(() -> host.sh("test -e /run/snap.docker/ready"));
  }

  private void startConfinedDocker() {
    host.spawn(
        "dockerd",
        """
        nsenter -m -t $(</run/spawned-mounts.pid) dockerd --exec-opt native.cgroupdriver=cgroupfs \\
          --cgroup-parent $(</run/cgroup-parent) --exec-root /var/run/snap.docker \\
          --pidfile /run/snap.docker/docker.pid --config-file /run/snap.docker/config/daemon.json
        """);
    eventually(() -> host.sh("docker info"));
  }

  private String enter(String container) {
    return "nsenter -n -t " + host.sh("docker inspect -f '{{.State.Pid}}' " + container);
  }

  /** Only Weft's resolver knows the first name, and only the engine's {@code dns} the second. */
  private void assertResolves(String container) {
    awaitOutput(host, fetch(container, "inner.blue.weft"), "inner");
    awaitOutput(host, enter(container) + DIG + "a.example.test", "203.0.113.9");
  }

  @Test
  @Tag("slow")
  void anEngineInItsOwnMountNamespaceWorks() {
    Programs.require("dnsmasq", "dig");
    hosts
        .router()
        .spawn("dns", "dnsmasq -k -C /dev/null -R -u root --address=/example.test/203.0.113.9");
    host.sh("docker run --rm --network blue busybox true");
    assertThat(host.path(SANDBOX_LINKS)).as("with an ordinary engine").doesNotExist();
    host.stopDocker();
    createEngineMounts();
    startConfinedDocker();
    try {
      serve(host, "inner", "--network blue");
      String inner = enter("inner");
      assertResolves("inner");
      awaitOutput(host, inner + " ip -o -4 address show scope global | wc -l", "1");

      host.sh(
          "echo '{name: job, select: {app: job}, egress: [{domain: [a.example.test]}]}' | weft policy apply --network blue -");
      serve(host, "job", "--network blue -l app=job");
      awaitOutput(host, enter("job") + DIG + "a.example.test", "203.0.113.9");
      assertThat(host.sh(enter("job") + DIG + "b.example.test")).isEmpty();
      host.sh("docker rm -f job; weft policy rm --network blue job");

      String address = DockerChecks.address(host, "inner");
      host.stopDocker();
      host.killAgent();
      host.startAgent();
      awaitOutput(host, inner + DIG + "inner.blue.weft", address);
      startConfinedDocker();
      serve(host, "second", "--network blue");
      assertResolves("inner");
      assertResolves("second");
      assertThat(DockerChecks.address(host, "inner")).isEqualTo(address);
      eventually(() -> assertThat(warnings()).doesNotContain("docker-", "dns-"));

      host.stopAgent();
      host.spawn("agent", "unshare --pid --mount-proc --kill-child weft agent");
      eventually(() -> host.sh("weft status | grep 'PID namespace'"));
    } finally {
      host.killAgent();
      eventually(() -> host.sh("! curl -s --unix-socket /run/weft/weft.sock localhost/v1/status"));
      host.startAgent();
      host.sh("docker rm -f $(docker ps -aq)");
      hosts.router().kill("dns");
      restartDocker();
      host.kill("mounts");
      host.sh("rm -rf " + SANDBOX_LINKS);
    }
  }

  @Test
  @Tag("slow")
  void theEngineDoesNotWaitForAHostThatIsDown() throws IOException {
    serve(host, "kept", "--network blue");
    host.sh("docker stop kept");
    assertThat(host.sh("weft down 2>&1")).contains("Docker keeps", "blue");
    restartDocker();
    assertThat(host.sh(NETWORKS)).isEqualTo("blue");
    assertRefused(host, "docker start kept", "Weft is down");

    host.startAgent();
    assertThat(host.path(SPEC)).doesNotExist();
    awaitOutput(host, NETWORKS, "blue\nspare");
    host.sh("docker start kept");
    awaitOutput(host, fetch("kept", "kept.blue.weft"), "kept");

    host.sh("docker rm -f kept");
    host.killAgent();
    host.stopDocker();
    assertThat(host.sh("weft down 2>&1")).contains("Docker is not running");
    host.startDocker();
    host.sh("weft down");
    assertThat(host.sh(NETWORKS)).isEmpty();
    assertThat(host.path(SPEC)).doesNotExist();
    assertThat(host.log("dockerd"))
        .doesNotContain("Unable to locate plugin", "Unable to connect to plugin");

    host.sh("echo '{\"Addr\": \"unix:///run/docker/plugins/weft.sock\"}' >" + SPEC);
    host.startAgent();
    awaitOutput(host, NETWORKS, "blue\nspare");
    assertThat(host.sh("cat " + SPEC + "; rm " + SPEC)).as("a user's own file").contains("unix:");
  }
}
