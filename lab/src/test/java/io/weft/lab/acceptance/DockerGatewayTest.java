package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.address;
import static io.weft.lab.acceptance.DockerChecks.assertRefused;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.createNetwork;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Docker containers with one interface, whose default route leads to Weft's gateway. */
@Tag("ci")
@SharedDockerPair.Use
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerGatewayTest {
  private static final String OUTSIDE = "192.0.2.254";

  /** Echoes datagrams on the port that follows. With a second argument, from a new port. */
  static final String UDP_ECHO =
      """
      python3 -c 'import socket, sys
      udp = lambda: socket.socket(type=socket.SOCK_DGRAM)
      main = udp(); main.bind(("", int(sys.argv[1])))
      while True: (udp() if sys.argv[2:] else main).sendto(*main.recvfrom(99))'\
      """;

  private DockerHosts hosts;
  private Host one;
  private Host two;

  @BeforeAll
  void start(DockerHosts shared) {
    hosts = shared;
    one = hosts.host(1);
    two = hosts.host(2);
    for (Host host : List.of(one, hosts.router())) {
      host.sh("mkdir -p /run/www; hostname >/run/www/index.html");
      host.spawn("site", "busybox httpd -f -h /run/www");
    }
    one.sh("cd /proc/sys/net/ipv6/conf/all; test -e force_forwarding || echo 1 >forwarding");
    createNetwork(hosts, "blue", "--docker-interfaces one --subnet6 fd00:32::/64");
    createNetwork(hosts, "solo", "--docker-interfaces one --subnet6 fd00:33::/64");
    serve(one, "app", "--network blue --add-host home:host-gateway");
    serve(two, "db", "--network blue");
    awaitOutput(one, fetch("app", "db"), "db");
  }

  @AfterAll
  void nothingLeaks() {
    if (hosts != null) {
      DockerChecks.assertCleanAfterRemoval(one);
    }
  }

  private int interfaces(String container) {
    return Integer.parseInt(
        one.sh("docker exec " + container + " ls /sys/class/net | grep -c eth"));
  }

  private String gatewayOf(String container) {
    return one.sh("docker exec " + container + " ip route | awk '/^default/ {print $3}'");
  }

  static String in(String container) {
    return "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' " + container + ") ";
  }

  private static void assertUnreachable(Host host, String prefix, String target) {
    assertThat(host.run(prefix + "curl -sm1 " + target).code()).as(prefix + target).isIn(7, 28);
  }

  private String warnings() {
    return String.valueOf(one.client().status().warnings());
  }

  private void applyPolicy(String yaml) {
    one.sh("echo '{" + yaml + "}' | weft policy apply -");
  }

  @Test
  void theOnlyInterfaceCarriesOutboundTrafficFromTheFirstPacket() {
    assertThat(interfaces("app")).isOne();
    assertThat(one.sh("docker exec app ip route get " + OUTSIDE))
        .contains("src " + address(one, "app"));
    one.sh("docker run --rm --network blue busybox ping -c1 -W20 " + OUTSIDE);
    assertThat(one.sh(fetch("app", "home"))).isEqualTo("h1");
    assertRefused(one, fetch("app", "[2001:db8::254]"), "unreachable");
    assertThat(one.sh("weft explain app " + OUTSIDE + " tcp/80")).endsWith("no problem found");

    eventually(() -> assertThat(one.sh("weft flows")).containsPattern("blue +app.*" + OUTSIDE));
  }

  @Test
  void theGatewayOpensNothingElse() {
    String app = address(one, "app");
    serve(one, "bridged", "");
    serve(one, "other", "--network solo");
    for (String stranger : List.of("bridged", "other")) {
      assertUnreachable(one, in(stranger), app);
      assertUnreachable(one, in("app"), address(one, stranger));
    }
    assertUnreachable(one, "", address(two, "db"));
    hosts.router().sh("ip route add " + app + " via 192.0.2.1");
    assertUnreachable(hosts.router(), "", app);

    String gateway = gatewayOf("app");
    assertThat(one.sh(fetch("app", gateway))).isEqualTo("h1");
    assertUnreachable(two, in("db"), gateway);
    one.sh(
        "ip netns add plain; weft attach blue --netns plain; ip -n plain route add default via "
            + gateway);
    assertUnreachable(one, SharedHosts.in("plain"), gateway);
    assertUnreachable(one, SharedHosts.in("plain"), OUTSIDE);
    one.sh("ip netns del plain");
  }

  @Test
  void theHostRespondsFromAnyAddressAndCallsBackUnlessIngressPolicyForbids() {
    serve(one, "caller", "--network blue -l role=caller");
    one.spawn("same", UDP_ECHO + " 5151");
    one.spawn("other", UDP_ECHO + " 5152 new-port");
    String call =
        in("caller")
            + "python3 -c 'import socket; s = socket.socket(type=socket.SOCK_DGRAM); s.settimeout(2);"
            + " s.sendto(b\"ok\", (\"192.0.2.1\", %d)); print(s.recv(9).decode())'";
    awaitOutput(one, call.formatted(5151), "ok");
    awaitOutput(one, call.formatted(5152), "ok");
    String caller = address(one, "caller");
    assertThat(one.sh("curl -sSm20 --interface 192.0.2.1 " + caller)).isEqualTo("caller");
    assertUnreachable(two, "", caller);
    assertUnreachable(one, "", "--interface 192.0.2.1 " + address(two, "db"));

    String policy = "name: callers, network: blue, select: {role: caller}, allow: [{ports: [%s]}]";
    applyPolicy(policy.formatted("tcp/81"));
    try {
      eventually(() -> assertUnreachable(one, "", caller));
      assertUnreachable(one, "", "--interface 192.0.2.1 " + caller);
      assertThat(one.sh(fetch("caller", "192.0.2.1"))).isEqualTo("h1");
      applyPolicy(policy.formatted("tcp/80"));
      awaitOutput(one, "curl -sSm3 " + caller, "caller");
    } finally {
      one.sh("weft policy rm callers");
    }
  }

  @Test
  void theKernelChoosesDynamicPorts() {
    String sysctls =
        "cd /proc/sys/net/ipv4; echo %s >ip_local_port_range; echo %s >ip_local_reserved_ports";
    one.sh(sysctls.formatted("41000 41999", "41000-41499"));
    try {
      serve(one, "many", "--network solo -p 7000-7011 -p 7000/udp");
    } finally {
      one.sh(sysctls.formatted("32768 60999", ""));
    }
    assertThat(one.sh("weft endpoint inspect many | grep -oP '0.0.0.0:\\K\\d+'").lines())
        .hasSize(13)
        .allMatch(port -> port.matches("41[5-9].."));
  }

  @Test
  void weftPublishesPortsAsDockerWould() {
    serve(one, "site", "--network solo -p 8090:80 -p 127.0.0.1:8091:80 -p 80 -p [::]:8093:80");
    assertThat(interfaces("site")).isOne();
    awaitOutput(hosts.router(), "curl -sSm3 192.0.2.1:8090", "site");
    awaitOutput(one, "curl -sSm3 localhost:8091", "site");
    awaitOutput(hosts.router(), "curl -sSm3 [2001:db8::1]:8093", "site");
    assertUnreachable(hosts.router(), "", "[2001:db8::1]:8090");
    awaitOutput(one, fetch("site", "[2001:db8::254]"), "h254");
    assertUnreachable(hosts.router(), "", "192.0.2.1:8091");
    awaitOutput(one, fetch("site", "192.0.2.1:8090"), "site");
    awaitOutput(one, fetch("app", "192.0.2.1:8090"), "site");
    String dynamic = one.sh("weft endpoint inspect site | grep -oP '0.0.0.0:\\K\\d{5}'");
    awaitOutput(hosts.router(), "curl -sSm3 192.0.2.1:" + dynamic, "site");

    assertRefused(
        one, "docker run --rm --network solo -p 8090:80 busybox true", "already allocated");
    assertRefused(one, "docker run --rm --network solo -p 80:80 busybox true", "in use");
    assertRefused(one, "docker run --rm -p 8090:80 busybox true", "in use");

    String rule = " DOCKER-USER -i eth0 -p tcp -m conntrack --ctorigdstport 8090 -j DROP";
    one.sh("iptables -I" + rule);
    assertUnreachable(hosts.router(), "", "192.0.2.1:8090");
    one.sh("iptables -D" + rule + "; docker rm -f site");
    serve(one, "successor", "-p 8090:80");
    awaitOutput(hosts.router(), "curl -sSm3 192.0.2.1:8090", "successor");
  }

  @Test
  void oneCommandSwitchesANetworkAndFixedAddressesStayFree() {
    createNetwork(hosts, "legacy", "--subnet 10.90.0.0/24");
    serve(one, "old", "--network legacy --ip 10.90.0.2");
    assertThat(interfaces("old")).isEqualTo(2);
    for (String mode : List.of("two", "auto")) {
      assertRefused(one, "weft network update legacy --docker-interfaces " + mode, "with 'hidden'");
    }
    one.sh("weft network update legacy --docker-interfaces one; docker restart old");
    assertThat(interfaces("old")).isOne();
    one.sh("for n in 1 3; do docker run --rm --network legacy --ip 10.90.0.$n busybox true; done");
  }

  @Test
  void egressPolicyHoldsWhicheverNetworkHasTheDefaultRoute() {
    applyPolicy(
        "name: jail, network: solo, select: {role: inmate}, egress: [{cidr: 0.0.0.0/0, ports: [tcp/80]}]");
    String create =
        "docker create --name %1$s --network blue -l role=inmate busybox %2$s; docker network connect solo %1$s; ";
    assertThat(
            one.run(
                    create.formatted("brief", "ping -c20 -i0.02 -W1 " + OUTSIDE)
                        + "docker start -a brief")
                .out())
        .contains("100% packet loss");
    one.sh(create.formatted("inmate", "") + "docker start inmate");
    assertThat(gatewayOf("inmate")).isEqualTo(gatewayOf("app"));
    awaitOutput(one, fetch("inmate", OUTSIDE), "h254");
    assertThat(one.succeeds("docker exec inmate ping -c1 -W1 " + gatewayOf("app"))).isFalse();
    eventually(() -> one.sh("docker exec inmate ping -c1 -W1 db"));

    applyPolicy("name: cell, network: blue, select: {role: inmate}, egress: []");
    eventually(() -> assertUnreachable(one, in("inmate"), address(one, "app")));
    one.sh(in("inmate") + "ip route add " + address(one, "app") + " via " + gatewayOf("app"));
    assertUnreachable(one, in("inmate"), address(one, "app"));
    awaitOutput(one, fetch("inmate", OUTSIDE), "h254");
    one.sh("weft policy rm cell; weft policy rm jail");
  }

  @Test
  void theDefaultRouteIsChosenAsBetweenBridges() {
    one.sh("docker network create aaa; docker network create zzz");
    serve(one, "mixed", "--network zzz");
    one.sh("docker network connect blue mixed");
    assertThat(gatewayOf("mixed")).isEqualTo(gatewayOf("app"));
    one.sh("docker network disconnect blue mixed");
    awaitOutput(one, fetch("mixed", OUTSIDE), "h254");
    if (one.dockerVersion() >= 28) {
      String run =
          "docker run --rm --network aaa --network name=%s,gw-priority=1 %s busybox ip route";
      assertThat(one.sh(run.formatted("solo", ""))).contains("default via 10.");
      createNetwork(hosts, "routed", "");
      assertRefused(one, run.formatted("routed", "-p 8096:80"), "gw_priority");
    }
  }

  @Test
  void egressPolicyStillAppliesToAnExposedHost() {
    one.sh("weft expose blue --label role=host");
    try {
      awaitOutput(one, "curl -sSm3 " + address(two, "db"), "db");
      applyPolicy(
          "name: host, network: blue, select: {role: host}, allow: [{}], egress: [{ports: [icmp]}]");
      eventually(() -> assertUnreachable(one, "", address(two, "db")));
      one.sh("busybox ping -c1 -W20 " + address(two, "db"));
      awaitOutput(two, fetch("db", "h1-blue"), "h1");
      one.sh("weft policy rm host");
    } finally {
      one.sh("weft unexpose blue");
    }
  }

  @Test
  void connectionsAndPortsSurviveTheAgentsRestart() {
    serve(one, "steady", "--network solo -p 8095:80 -p 8097:80");
    hosts.router().spawn("echo", "busybox nc -l -p 7000 -e cat");
    eventually(() -> assertThat(hosts.router().sh("ss -ltn")).contains(":7000"));
    one.sh("docker exec -d steady sh -c 'touch /in; tail -f /in | nc " + OUTSIDE + " 7000 >/out'");
    for (Runnable step : List.<Runnable>of(() -> {}, one::killAgent, one::startAgent)) {
      step.run();
      String word = UUID.randomUUID().toString();
      one.sh("docker exec steady sh -c 'echo " + word + " >>/in'");
      awaitOutput(one, "docker exec steady tail -n1 /out", word);
      assertThat(hosts.router().sh("curl -sSm20 192.0.2.1:8095")).isEqualTo("steady");
    }
    eventually(() -> assertThat(one.sh("ss -ltn")).contains(":8095"));
    awaitOutput(one, fetch("app", "db"), "db");

    one.killAgent();
    one.spawn("squatter", "busybox httpd -f -p 0.0.0.0:8097");
    eventually(() -> assertThat(one.sh("ss -ltn")).contains(":8097"));
    one.startAgent();
    eventually(() -> assertThat(warnings()).contains("port-conflict"));
    assertThat(one.sh("ss -ltn")).as("one conflict frees no other port").contains(":8095");
    one.kill("squatter");
    eventually(() -> assertThat(warnings()).doesNotContain("port-conflict"));
  }
}
