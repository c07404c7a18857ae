package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.address;
import static io.weft.lab.acceptance.DockerChecks.assertCleanAfterRemoval;
import static io.weft.lab.acceptance.DockerChecks.assertRefused;
import static io.weft.lab.acceptance.DockerChecks.awaitNetwork;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.createNetwork;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.names;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.ExposeRequest;
import io.weft.node.api.view.HostZonesView;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The Docker driver's features, on two real engines. */
@Tag("ci")
@SharedDockerPair.Use
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerDriverTest {
  private DockerHosts hosts;
  private Host one;
  private Host two;

  @BeforeAll
  void start(DockerHosts shared) {
    hosts = shared;
    one = hosts.host(1);
    two = hosts.host(2);
    createNetwork(hosts, "blue", "--subnet 10.32.0.0/16");
    serve(two, "db", "--network blue --network-alias sql -p 8080:80");
    eventually(() -> assertThat(names(one, "blue")).contains("db"));

    // The main job, with the first container that this host has on the network.
    assertThat(one.sh("docker run --rm --network blue busybox timeout 20 wget -qO- http://db"))
        .isEqualTo("db");
    serve(one, "app", "--network blue");
  }

  @AfterAll
  void nothingLeaks() {
    if (hosts != null) {
      assertCleanAfterRemoval(one);
      assertCleanAfterRemoval(two);
    }
  }

  @Test
  void namesAliasesAndPortsResolveAcrossHosts() {
    for (String name : List.of("db", "sql", "DB.blue.weft")) {
      awaitOutput(one, fetch("app", name), "db");
    }
    String dig = "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' app) dig @127.0.0.11 +short ";
    assertThat(one.sh(dig + "+tcp db")).isEqualTo(address(two, "db"));
    assertThat(one.sh(dig + "-x " + address(two, "db"))).isEqualTo("db.blue.\ndb.blue.weft.");
    assertThat(one.sh(dig + "SRV db.blue.weft")).contains(" 80 ");
  }

  @Test
  void aServiceFollowsDockersHealthStatus() {
    createNetwork(hosts, "shop", "");
    two.sh(
        "docker run -d --name cart --hostname cart --network shop --label com.docker.compose.oneoff=False"
            + " --health-interval 300ms --health-retries 1 --health-cmd 'test ! -e /sick'"
            + DockerChecks.SERVER.replace("KILL", "SIGWINCH"));
    two.sh(
        "weft service create store --network shop --select com.docker.compose.oneoff=False --port 80 --publish 9080");
    // Host 1 has no container on the network yet.
    awaitOutput(hosts.router(), "curl -sSm3 http://192.0.2.1:9080", "cart");
    awaitOutput(hosts.router(), "curl -sSm3 'http://[2001:db8::1]:9080'", "cart");
    assertThat(one.sh("docker run --rm --network shop busybox timeout 20 wget -qO- http://store"))
        .isEqualTo("cart");
    awaitOutput(two, fetch("cart", "store"), "cart");
    two.sh("docker exec cart touch /sick");
    eventually(() -> assertRefused(two, fetch("cart", "store"), "refused"));
    two.sh("docker exec cart rm /sick");
    awaitOutput(hosts.router(), "curl -sSm3 http://192.0.2.2:9080", "cart");
    // As PID 1, httpd ignores both signals, like a server that is finishing its requests.
    for (String signal : List.of("WINCH", "TERM")) {
      two.sh("docker kill --signal " + signal + " cart");
      eventually(() -> assertThat(two.sh("weft service backends store")).contains("draining"));
      two.sh("docker restart -t 0 cart");
      awaitOutput(hosts.router(), "curl -sSm3 http://192.0.2.2:9080", "cart");
    }
    // Each health check starts a process in the container.
    two.sh("weft service rm store; docker rm -f cart");
  }

  @Test
  void exposingLeavesPort53ToAContainerAndAFailureChangesNothing() {
    ExposeRequest withDns = new ExposeRequest("blue", null, "renamed", null, null, true);
    String ip =
        one.client().expose(new ExposeRequest("blue", null, "exposed", null, null, null)).ip();
    try {
      one.spawn("squatter", "busybox httpd -f -p " + ip + ":7940");
      eventually(() -> assertThat(one.sh("ss -ltn")).contains(ip + ":7940"));
      assertThatThrownBy(() -> one.client().expose(withDns)).hasMessageContaining("port 7940");
      one.kill("squatter");
      assertThat(one.client().get("/v1/host-zones", HostZonesView.class).zones()).isEmpty();
      assertThat(one.client().endpoints().endpoints())
          .extracting(EndpointView::name)
          .contains("exposed");

      one.client().expose(withDns);
      serve(one, "resolver", "-p 53:80 -p 53:53/udp"); // after the agent, as at boot
      one.client().expose(new ExposeRequest("blue", null, null, null, null, false));
      one.client().expose(withDns);
      awaitOutput(hosts.router(), "curl -sSm3 http://192.0.2.1:53", "resolver");
      String db = address(two, "db");
      for (String from : List.of("", "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' app) ")) {
        for (String transport : List.of("+notcp", "+tcp")) {
          assertThat(one.sh(from + "dig +short " + transport + " db.blue.weft @" + ip))
              .isEqualTo(db);
        }
      }
    } finally {
      one.sh("weft unexpose blue");
    }
  }

  @Test
  void aContainerKeepsThePortThatAServicePublishes() {
    serve(one, "rival", "--network blue --label app=rival");
    String create = "weft service create rivals --network blue --select app=rival --port 80";
    assertThat(one.run(create + " --publish 0.0.0.0:8080").err()).contains("8080/tcp on host h2");
    two.sh(create + " --publish 8081");
    try {
      awaitOutput(hosts.router(), "curl -sSm3 http://192.0.2.2:8081", "rival");
      awaitOutput(one, "curl -sSm3 'http://[::1]:8081'", "rival");
      serve(one, "latecomer", "-p 8081:80");
      awaitOutput(hosts.router(), "curl -sSm3 http://192.0.2.1:8081", "latecomer");
      awaitOutput(one, "curl -sSm3 'http://[::1]:8081'", "latecomer");
      eventually(() ->
          assertThat(one.client().status().warnings())
              .filteredOn(warning -> warning.code().equals("port-conflict"))
              .singleElement()
              .asString()
              .contains("8081"));
      one.sh("docker rm -f latecomer");
    } finally {
      two.sh("weft service rm rivals");
    }
  }

  @Test
  void explainTakesContainerNamesAliasesAndIds() {
    assertThat(one.sh("weft explain $(docker inspect -f '{{.Id}}' app) sql tcp/80"))
        .endsWith("no problem found");
    assertThat(two.sh("weft explain db 192.0.2.254"))
        .contains("forwarding")
        .endsWith("no problem found");
    two.sh("echo 0 >/proc/sys/net/ipv4/ip_forward");
    try {
      assertThat(two.run("weft explain db 192.0.2.254").out())
          .contains("forwarding is off", "net.ipv4.ip_forward=1");
    } finally {
      two.sh("echo 1 >/proc/sys/net/ipv4/ip_forward");
    }
  }

  @Test
  void anInternalNetworkSpansHostsButHasNoDefaultRoute() {
    createNetwork(hosts, "inner", "--internal");
    serve(two, "vault", "--network inner");
    serve(one, "clerk", "--network inner");
    awaitOutput(one, fetch("clerk", "vault"), "vault");
    assertRefused(two, "docker exec vault ping -c1 -W1 192.0.2.254", "unreachable");
    assertThat(one.run("docker exec clerk nslookup -type=a db.blue.weft").out())
        .contains("NXDOMAIN");
  }

  @Test
  void runningContainersFollowTheUnderlayMtu() {
    String mtus = "docker exec app sh -c 'cat /sys/class/net/eth*/mtu | sort -n | head -1'";
    two.sh("ip link set eth0 mtu 1450");
    try {
      awaitOutput(one, mtus, "1356");
      eventually(() -> one.sh("docker exec app ping -c1 -W1 -s 4000 db"));
    } finally {
      two.sh("ip link set eth0 mtu 1500");
    }
    awaitOutput(one, mtus, "1408");
  }

  @Test
  void multicastAndBroadcastUseTheOverlayFromTheStart() {
    serve(two, "listener", "--network blue --sysctl net.ipv4.icmp_echo_ignore_broadcasts=0");
    String script = "ip route get 224.0.0.251; ip route get 255.255.255.255";
    assertThat(
            one.sh("docker run --rm --network blue busybox sh -c '" + script + "'")
                .lines()
                .filter(line -> line.contains("src 10.32.")))
        .hasSize(2);
    eventually(() ->
        assertThat(one.sh("docker exec app ping -c1 -W1 224.0.0.1"))
            .contains(address(two, "listener")));

    createNetwork(hosts, "second", "--subnet 10.78.0.0/16");
    two.sh("docker network connect second listener; docker network disconnect blue listener");
    eventually(() ->
        assertThat(two.sh("docker exec listener ip route get 224.0.0.251")).contains("src 10.78."));
  }

  @Test
  void fixedAddressesAndDualStack() {
    createNetwork(
        hosts, "fixed", "--subnet 10.70.0.0/16 --subnet6 fd00:70::/64 --reserve 10.70.255.0/24");
    serve(
        two,
        "pinned",
        "--network fixed --ip 10.70.9.9 --ip6 fd00:70::9 --mac-address 02:00:00:00:09:09");
    serve(one, "floating", "--network fixed --ip 10.70.255.1");
    awaitOutput(one, fetch("floating", "10.70.9.9"), "pinned");
    awaitOutput(one, fetch("floating", "[fd00:70::9]"), "pinned");
    assertThat(one.sh("docker exec floating ping -6 -c1 -W5 pinned")).contains("fd00:70::9");
    assertThat(one.sh("docker exec floating ip neigh")).contains("02:00:00:00:09:09");

    String run = "docker run --rm --network fixed ";
    assertRefused(two, run + "--ip 10.70.9.9 busybox true", "in use");
    assertRefused(one, run + "--ip 10.70.9.9 busybox true", "in use on host h2");
    assertRefused(one, run + "--mac-address 02:00:00:00:09:09 busybox true", "in use by 'pinned'");

    one.sh("docker rm -f floating");
    serve(two, "moved", "--network fixed --ip 10.70.255.1");
    awaitOutput(two, fetch("pinned", "10.70.255.1"), "moved");
  }

  @Test
  void connectRenameSidecarAndDisconnect() {
    one.sh("docker network create local");
    serve(one, "neighbour", "--network local");
    serve(one, "late", "--network local");
    one.sh("docker network connect --alias tardy blue late");
    awaitOutput(two, fetch("db", "tardy"), "late");
    assertThat(one.sh(fetch("late", "neighbour"))).as("Docker's own names").isEqualTo("neighbour");
    assertThat(
            one.sh(
                "docker run --rm --network container:late busybox timeout 20 wget -qO- http://db"))
        .isEqualTo("db");
    one.sh("docker rename late renamed");
    awaitOutput(two, fetch("db", "renamed"), "late");
    one.sh("docker network disconnect blue renamed");
    eventually(() -> assertThat(names(two, "blue")).doesNotContain("late", "renamed"));
    assertThat(one.sh("docker exec renamed ip addr")).doesNotContain("10.32.");
    awaitOutput(one, fetch("renamed", "neighbour"), "neighbour");
  }

  @Test
  void policyHoldsFromTheFirstPacketWhateverTheLabels() {
    createNetwork(hosts, "guarded", "--subnet 10.71.0.0/16");
    two.sh(
        "echo '{name: safe, network: guarded, select: {role: safe}, allow: [{from: {org.opencontainers.image.title: friend}}]}' >/run/p.yaml; weft policy apply /run/p.yaml");
    // With the neighbour entry in place, the stranger's pings arrive as soon as the port opens.
    serve(two, "stranger", "--network guarded --ip 10.71.5.1");
    String inStranger = "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' stranger) ";
    two.sh(inStranger + "ip neigh add 10.71.5.5 lladdr 02:00:00:00:05:05 dev eth0");
    two.spawn("pings", inStranger + "busybox ping -q -i 0.002 -w 60 10.71.5.5");
    String noise = " $(seq -f '-l k%g=v' 200) -l long=$(printf %05000d 0)";
    serve(
        two,
        "safe",
        "--network guarded --ip 10.71.5.5 --mac-address 02:00:00:00:05:05 -l role=safe" + noise);
    serve(one, "friend", "--network guarded -l org.opencontainers.image.title=friend" + noise);
    awaitOutput(one, fetch("friend", "safe"), "safe");
    two.sh("kill $(cat /run/spawned-pings.pid)");
    assertThat(two.client().policies().denied().get("safe")).isGreaterThan(30);
    assertThat(two.sh("docker exec safe awk '/^Icmp: [0-9]/ {print $10}' /proc/net/snmp"))
        .as("echo requests let in")
        .isEqualTo("0");

    two.sh(
        "echo '{name: later, network: guarded, select: {k200: v}, allow: [{ports: [icmp]}]}' >/run/p.yaml; weft policy apply /run/p.yaml");
    eventually(() ->
        assertThat(two.succeeds("docker exec stranger ping -c1 -W1 10.71.5.5"))
            .as("a dropped label returns for a new policy")
            .isTrue());

    String labels = "weft endpoint inspect guarded/safe";
    assertThat(one.sh(labels)).doesNotContain("k199");
    one.sh("weft identity create safe --network guarded --select k199=v --host role=admin");
    eventually(() -> assertThat(one.sh(labels)).as("and for a new identity").contains("k199"));
    one.sh("weft identity rm safe");
  }

  @Test
  void egressPolicyCoversDockersGatewayFromTheFirstPacket() {
    createNetwork(hosts, "jail", "--subnet 10.79.0.0/16");
    two.sh(
        """
        weft policy apply - <<EOF
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: jail, namespace: jail}
        spec:
          podSelector: {matchLabels: {role: inmate}}
          policyTypes: [Egress]
          egress: [{to: [{ipBlock: {cidr: 192.0.2.0/24, except: [192.0.2.254/32]}}]}]
        EOF
        """);
    String ping = " busybox ping -c20 -i0.02 -W1 192.0.2.254";
    for (String ports : List.of("", " -p 8078:80")) {
      assertThat(two.run("docker run --rm --network jail -l role=inmate" + ports + ping).out())
          .contains("100% packet loss");
    }
    serve(two, "inmate", "--network jail -l role=inmate -p 8079:80");
    two.sh("docker exec inmate ping -c1 -W5 192.0.2.1");
    awaitOutput(one, "curl -sS -m5 192.0.2.2:8079", "inmate");
    serve(two, "guard", "--network name=jail,driver-opt=allow-address=10.80.0.0/24");
    two.sh("docker exec guard" + ping);
    assertThat(two.client().endpoints().endpoints())
        .flatMap(e -> e.allowedAddresses())
        .containsExactly("10.80.0.0/24");
    assertThat(two.sh("weft flows --denied"))
        .containsPattern("192.0.2.254 +icmp +denied \\(egress\\) +jail");
  }

  @Test
  void aNetworkCreatedInDockerAppearsEverywhereAndOutlivesItOnceShared() {
    two.sh("docker network create -d weft --ipam-driver weft -o mtu=1300 green");
    serve(two, "leaf", "--network green");
    awaitNetwork(hosts, "green");
    eventually(() -> assertThat(names(one, "green")).contains("leaf"));
    assertThat(
            one.sh(
                "docker run --rm --network green busybox sh -c 'timeout 20 wget -qO- http://leaf; cat /sys/class/net/eth0/mtu'"))
        .isEqualTo("leaf\n1300");
    eventually(() -> assertThat(names(two, "green")).containsExactly("leaf"));
    two.sh("docker rm -f leaf; docker network rm green");
    assertThat(two.sh("weft events")).containsPattern("docker-network-kept.*green");
    awaitNetwork(hosts, "green");
    two.sh("weft network rm green");
    awaitOutput(one, "docker network ls -qf name=green", "");

    String create = "docker network create -d weft ";
    assertRefused(one, create + "bad", "--ipam-driver weft");
    assertRefused(one, create + "--ipam-driver weft -o mut=1 bad", "unknown option 'mut'");
    assertRefused(one, create + "--ipam-driver weft --subnet 10.32.0.0/24 bad", "overlaps", "blue");
  }

  @Test
  void aNameClashIsReportedAndNothingIsOverwritten() {
    String id = two.sh("docker network create red");
    one.sh("weft network create red");
    eventually(() ->
        assertThat(two.sh("weft events"))
            .contains("docker-network-failed", "already has a network named 'red'"));
    two.sh("docker network create -d weft --ipam-driver weft --ipam-opt network=red other");
    serve(two, "guest", "--network other");
    assertThat(names(two, "red")).containsExactly("guest");
    two.sh("docker rm -f guest; weft network rm red");
    awaitOutput(one, "docker network ls -qf name=^red", "");
    awaitOutput(two, "docker network ls -qf name=other", "");
    assertThat(two.sh("docker network inspect -f '{{.Id}}' red")).isEqualTo(id);
  }

  @Test
  void macvlanAndBridgeNetworksGetAddressesThatAreUniqueAcrossHosts() {
    for (Host host : List.of(one, two)) {
      host.sh(
          "docker network create -d macvlan -o parent=eth0 --ipam-driver weft --subnet 192.0.2.0/24 --ip-range 192.0.2.64/26 --gateway 192.0.2.254 --aux-address printer=192.0.2.65 lan");
      host.sh("docker network create --ipam-driver weft --subnet 10.72.0.0/16 routed");
      serve(host, "on-lan", "--network lan");
      serve(host, "bridged", "--network routed");
    }
    assertThat(List.of(address(one, "on-lan"), address(two, "on-lan")))
        .containsExactly("192.0.2.66", "192.0.2.68");
    assertThat(List.of(address(one, "bridged"), address(two, "bridged")))
        .containsExactly("10.72.0.2", "10.72.1.0");
    awaitOutput(one, fetch("on-lan", "192.0.2.68"), "on-lan");
    assertThat(one.sh("docker network ls -qf name=pool")).isEmpty();
    assertThat(one.sh("docker run --rm --network lan --ip 192.0.2.10 busybox ip addr"))
        .contains("192.0.2.10/24");
    assertRefused(two, "weft network rm pool-192-0-2-64-26", "stop them first");
    assertRefused(two, "weft leave", "stop them first");
  }

  @Test
  void composeReplicasShareTheirServiceName() throws IOException {
    Files.writeString(
        two.path("/run/replicas.yaml"),
        """
        name: shop
        services:
          web: {image: busybox, stop_signal: SIGKILL, scale: 2, networks: [blue, back]}
        networks:
          blue: {external: true}
          back: {driver: weft, ipam: {driver: weft}}
        """);
    two.sh("docker compose -f /run/replicas.yaml up -d --pull never");
    awaitOutput(one, "docker exec app nslookup -type=a web | grep -c '^Address: 10.32'", "2");
    eventually(() ->
        assertThat(names(one, "shop_back")).containsExactlyInAnyOrder("shop-web-1", "shop-web-2"));
    awaitNetwork(hosts, "shop_back");
    Files.copy(two.path("/run/replicas.yaml"), one.path("/run/replicas.yaml"));
    one.sh("docker compose -f /run/replicas.yaml create --pull never");
    two.sh("docker compose -f /run/replicas.yaml down");
    awaitOutput(one, "docker network ls -qf name=shop_back", "");
  }

  @Test
  void anAttachedNamespaceSharesTheNetworkUntilItIsDeleted() {
    one.sh("ip netns add loose; weft attach blue --netns loose --name loose");
    eventually(() -> assertThat(two.succeeds("docker exec db ping -c1 -W1 loose")).isTrue());
    one.sh("ip netns del loose");
    eventually(() -> assertThat(names(two, "blue")).doesNotContain("loose"));
    assertThat(one.sh("weft events")).containsPattern("endpoint-released.*loose");
  }
}
