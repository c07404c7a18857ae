package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.address;
import static io.weft.lab.acceptance.DockerChecks.assertRefused;
import static io.weft.lab.acceptance.DockerChecks.awaitNetwork;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.createNetwork;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The network settings of a Compose file take effect or are refused, on two real engines. */
@Tag("ci")
@SharedDockerPair.Use
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerComposeTest {
  private static final String UP = "docker compose -f /run/compose.yaml up -d";
  private static final String DOWN = "docker compose -f /run/compose.yaml down";

  private DockerHosts hosts;
  private Host one;
  private Host two;

  /** The guide's command for a changed network. Older Compose keeps any network that exists. */
  private String redeploy;

  @BeforeAll
  void start(DockerHosts shared) {
    hosts = shared;
    one = hosts.host(1);
    two = hosts.host(2);
    redeploy = hasCompose("2.31.0") ? UP : DOWN + "; " + UP;
  }

  @Test
  void aSharedNetworkBecomesInternalByTheCommandInTheRefusal() throws IOException {
    String outside = "docker exec vault-app-1 ping -c1 -W2 192.0.2.254";
    String id = "docker network inspect -f '{{.Id}}' safe";
    write("vault", "name: safe");
    one.sh(UP);
    awaitNetwork(hosts, "safe");
    String mirror = two.sh(id);
    two.sh(UP);
    assertThat(two.sh(id)).as("an unchanged file uses the mirror").isEqualTo(mirror);
    eventually(() -> two.sh(outside));

    write("vault", "name: safe, internal: true");
    String command = "weft network update safe --internal";
    assertRefused(two, redeploy, command);
    assertRefused(one, redeploy, command);
    eventually(() -> assertThat(two.run("weft status").out()).contains(command));
    eventually(() -> one.sh(command));
    for (Host host : List.of(one, two)) {
      host.sh(UP);
      assertRefused(host, outside, "unreachable");
    }
    eventually(() -> one.sh("docker exec vault-app-1 ping -c1 -W1 " + address(two, "vault-app-1")));

    write("vault", "name: safe");
    assertRefused(two, redeploy, "weft network update safe --internal=false");
    two.sh(DOWN);
  }

  @Test
  void aNetworkMadeByHandIsComparedWithTheFile() throws IOException {
    createNetwork(hosts, "shop_default", "");
    // Docker 20.10 lists an automatic IPv6 subnet in a form that Compose 5 cannot parse.
    String ipam = "config: [{subnet: 'fd00:81::/64'}]";
    write("shop", "enable_ipv6: true, driver_opts: {mtu: 1300}", ipam, "");
    String command = "weft network rm shop_default";
    assertRefused(two, redeploy, "IPv6 subnet is unset", "mtu is 1500, not 1300", command);
    two.sh(command + "; " + UP);
    assertThat(two.sh("docker exec shop-app-1 ip addr")).contains("mtu 1300", "inet6 fd");

    // Only this host has used the new network, so a change needs no command.
    write("shop", "driver_opts: {mtu: 1290, docker-interfaces: one}");
    two.sh(redeploy);
    assertThat(two.sh("docker exec shop-app-1 ip addr"))
        .contains("mtu 1290")
        .doesNotContain("inet6 fd", "eth1");
  }

  @Test
  void theKeysTakeEffectOnAHostThatHadAMirror() throws IOException {
    String network =
        "attachable: true, labels: {team: red}, driver_opts: {encrypted: '', reserve: 10.81.9.0/24, com.docker.network.container_iface_prefix: net}";
    String ipam = "config: [{subnet: 10.81.0.0/16, gateway: 10.81.0.1}]";
    write("keys", network, ipam, "");
    one.sh(UP);
    awaitNetwork(hosts, "keys_default");
    String service = "aliases: [nick], ipv4_address: 10.81.9.9, link_local_ips: [169.254.8.8]";
    write("keys", network, ipam, service + ", driver_opts: {allow-address: 169.254.8.8}");
    if (hasCompose("2.27.1")) {
      two.sh(redeploy);
    } else {
      assertRefused(two, redeploy, "allow-address=169.254.8.8", "Compose 2.27.1");
      two.sh(
          """
          docker rm keys-app-1
          docker run -d --name keys-app-1 --ip 10.81.9.9 --link-local-ip 169.254.8.8 \
          --network name=keys_default,alias=nick,driver-opt=allow-address=169.254.8.8 busybox
          """);
    }
    assertThat(two.sh("docker exec keys-app-1 ip addr show net0"))
        .contains("10.81.9.9/16", "169.254.8.8");
    awaitOutput(two, "docker network inspect -f '{{.Labels.team}}' keys_default", "red");
    eventually(() -> one.sh("docker exec keys-app-1 ping -c1 -W1 nick"));
    String run = "docker run --rm --link-local-ip 169.254.8.9 --network name=keys_default";
    eventually(() ->
        one.sh(run + ",driver-opt=allow-address=169.254.8.9 busybox ping -c1 -W3 169.254.8.8"));
    assertRefused(one, run + " busybox true", "allow-address=169.254.8.9");

    String option = "docker run --rm --network name=keys_default,driver-opt=";
    one.sh(option + "com.docker.network.endpoint.ifname=data0 busybox ip link show data0");
    assertRefused(
        one, option + "com.docker.network.endpoint.ifname=data busybox true", "ends in 0");
    assertRefused(one, option + "colour=red busybox true", "unknown driver option 'colour'");
  }

  @Test
  void aGatewayNextToAnIpRangeIsKeptFromContainersOnEveryHost() throws IOException {
    write(
        "gated",
        "attachable: true",
        "config: [{subnet: 10.84.0.0/16, ip_range: 10.84.5.0/24, gateway: 10.84.5.254}]",
        "");
    one.sh(UP);
    awaitNetwork(hosts, "gated_default");
    String run = "docker run --rm --network gated_default --ip 10.84.5.254 busybox true";
    assertRefused(two, run, "gateway");
    two.sh(UP);
    for (Host host : List.of(one, two)) {
      assertThat(address(host, "gated-app-1")).startsWith("10.84.5.");
    }
    two.sh(DOWN);
    one.sh(DOWN);
  }

  @Test
  void ipRangeAndAuxiliaryAddressesWorkAsOnABridgeAndAcrossHosts() throws IOException {
    String config =
        "config: [{subnet: 10.83.0.0/16, ip_range: 10.83.8.0/29, aux_addresses: {nas: 10.83.8.2, far: 10.83.0.9}},"
            + " {subnet: 'fd00:83::/64', ip_range: 'fd00:83::800/124', aux_addresses: {nas: 'fd00:83::801'}}]";
    String inspect = "docker network inspect -f '{{json .IPAM.Config}}' ranged_default";
    String run = "docker run --rm --network ranged_default ";
    write(
        "ranged",
        "enable_ipv6: true",
        config,
        "ipv4_address: 10.83.0.1, ipv6_address: 'fd00:83::10'");
    String bridge =
        "sed 's/driver: weft/driver: bridge/; s/driver: weft/driver: default/' /run/compose.yaml | docker compose -f - ";
    one.sh(bridge + "up -d");
    String onBridge = one.sh(inspect);
    assertRefused(one, run + "--ip 10.83.8.2 busybox true", "in use");
    one.sh(bridge + "down");

    one.sh(UP);
    assertThat(withoutGateways(one.sh(inspect))).isEqualTo(withoutGateways(onBridge));
    awaitNetwork(hosts, "ranged_default");
    assertThat(withoutGateways(two.sh(inspect))).isEqualTo(withoutGateways(onBridge));
    assertRefused(two, UP, "10.83.0.1 is held by host");
    assertRefused(two, run + "--ip 10.83.8.2 busybox true", "auxiliary");
    // Docker 20.10 keeps the IPv4 address of this failed start, so that must not be a dynamic one.
    assertRefused(
        two, run + "--ip 10.83.0.77 --ip6 fd00:83::10 busybox true", "fd00:83::10 is held by host");

    write("ranged", "enable_ipv6: true", config, "ipv4_address: 10.83.200.11, aliases: [second]");
    two.sh(UP);
    eventually(() ->
        assertThat(one.sh("docker exec ranged-app-1 ping -4 -c1 -W1 second"))
            .contains("10.83.200.11"));
    eventually(() -> two.sh("docker exec ranged-app-1 ping -c1 -W1 fd00:83::10"));

    List<String> dynamic = new ArrayList<>();
    for (Host host : List.of(one, two, two, two, two, one, two)) {
      String name = "dynamic" + dynamic.size();
      serve(host, name, "--network ranged_default");
      dynamic.add(address(host, name));
      assertThat(host.sh("docker exec " + name + " ip -6 addr"))
          .containsPattern("fd00:83::80[02-9a-f]/64");
    }
    assertThat(dynamic)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(0, 1, 3, 4, 5, 6, 7).map(last -> "10.83.8." + last).toList());
    assertRefused(one, run + "busybox true", "no free address in 10.83.8.0/29");

    two.sh("docker rm -f $(docker ps -qf name=dynamic)");
    write("ranged", "enable_ipv6: true", config.replace("8.0/29", "8.0/24"), "");
    String command = "weft network rm ranged_default";
    assertRefused(two, redeploy, "ip_range is 10.83.8.0/29, not 10.83.8.0/24", command);
    write("ranged", "enable_ipv6: true", config.replace("10.83.0.9", "10.83.0.8"), "");
    assertRefused(two, redeploy, "aux_addresses is [far=10.83.0.9", command);
    two.sh(DOWN);
    one.sh("docker rm -f $(docker ps -qf name=dynamic); " + DOWN);
  }

  @Test
  void theGatewayLeavesEveryAddressToTheContainers() throws IOException {
    String network = "driver_opts: {docker-interfaces: one}";
    write("fixed", network, "config: [{subnet: 10.73.1.0/24}]", "ipv4_address: 10.73.1.10");
    one.sh(UP);
    assertThat(nextHop(one, "fixed-app-1")).as("as on a bridge").isEqualTo("10.73.1.1");
    serve(one, "next", "--network fixed_default --ip 10.73.1.15");
    awaitNetwork(hosts, "fixed_default");
    serve(two, "early", "--network fixed_default");
    String outside = "docker exec early ping -c1 -W5 192.0.2.254";
    for (Host host : List.of(two, one)) {
      String taken = nextHop(two, "early");
      serve(host, "late", "--network fixed_default --ip " + taken);
      assertThat(nextHop(two, "early")).isNotEqualTo(taken);
      two.sh(outside);
      host.sh("docker exec late ping -c1 -W5 192.0.2.254");
      awaitOutput(two, fetch("early", taken), "late");
      awaitOutput(one, fetch("next", taken), "late");
    }
    // Docker still remembers the first next hop.
    two.sh("docker network connect bridge early; " + outside);
    two.sh("docker network disconnect bridge early");
    eventually(() -> two.sh(outside));
    two.sh("docker rm -f early late");
    one.sh("docker rm -f next late; " + DOWN);
  }

  private static String nextHop(Host host, String container) {
    return host.sh("docker exec " + container + " ip route | awk '/^default/ {print $3}'");
  }

  /** Docker lists a gateway that nobody asked for on some versions, and on a mirror. */
  private static String withoutGateways(String config) {
    return config.replaceAll(",\"Gateway\":\"[^\"]*\"", "");
  }

  @Test
  void whatCannotWorkIsRefused() {
    Map.of(
            "--subnet 0.0.0.0/24", "specify the whole subnet",
            "--subnet 10.82.0.0/16 --gateway 10.82.0.254", "remove --gateway",
            "--subnet 192.0.0.0/16 --ip-range 192.0.9.0/24", "contains the host address",
            "-o com.docker.network.bridge.name=br0", "has no effect",
            "-o com.docker.network.bridge.gateway_mode_ipv4=routed", "has no effect",
            "-o com.docker.network.host_ipv4=192.0.2.1", "has no effect",
            "-o com.docker.network.mtu=1300", "spelling")
        .forEach((flags, message) ->
            assertRefused(
                one,
                "docker network create -d weft --ipam-driver weft " + flags + " bad",
                message));
  }

  private boolean hasCompose(String minimum) {
    String version = one.sh("docker compose version --short").replaceAll("^v|[-+].*", "");
    // conda-forge's current build has no version number.
    return version.equals("dev") || Version.parse(version).compareTo(Version.parse(minimum)) >= 0;
  }

  private void write(String project, String network) throws IOException {
    write(project, network, "", "");
  }

  private void write(String project, String network, String ipam, String service)
      throws IOException {
    for (Host host : List.of(one, two)) {
      Files.writeString(
          host.path("/run/compose.yaml"),
          """
          name: %s
          networks:
            default: {driver: weft, %s, ipam: {driver: weft, %s}}
          services:
            app: {image: busybox, pull_policy: never, stop_signal: SIGKILL, networks: {default: {%s}}}
          """
              .formatted(project, network, ipam, service));
    }
  }
}
