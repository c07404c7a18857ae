package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static io.weft.lab.acceptance.SharedHosts.in;
import static io.weft.lab.acceptance.SharedHosts.seenBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.AdvertiseRequest;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.RoutesView;
import io.weft.node.testing.Requests;
import io.weft.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Advertised subnets and exported blocks. Hosts 1 and 2 share a LAN with the machine "printer". */
@Tag("ci")
@SharedHosts.Use
@SuppressWarnings("NullAway.Init")
final class RoutesTest {
  private static final String PRINTER = "198.51.100.9";
  private static Host one;
  private static Host two;
  private static Host three;
  private static Host router;

  @BeforeAll
  static void start(DockerHosts hosts) {
    one = hosts.host(1);
    two = hosts.host(2);
    three = hosts.host(3);
    router = hosts.router();
    // Only its addresses tell this LAN from the underlay, whose router does not forward.
    String lan = "ip link add lan link eth0 up type macvlan mode bridge; ";
    String addresses =
        "ip %1$s address add 198.51.100.%2$d/24 dev lan; ip %1$s address add 2001:db8:1::%2$d/64 dev lan nodad";
    String ownArp = "echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore; ";
    one.sh(ownArp + lan + addresses.formatted("", 1));
    two.sh(ownArp + lan + addresses.formatted("", 2));
    router.sh(
        lan
            + "ip netns add printer; ip link set lan netns printer up; "
            + addresses.formatted("-n printer", 9));
    SharedHosts.serveClientAddress(router, in("printer"));
  }

  @Test
  void anAdvertisedSubnetFailsOverWithTheLinkAndWithTheHost() throws Exception {
    SharedHosts.createNetwork(one, "office", "10.72.0.0/16", "fd72::/64");
    attach(three, "office");
    two.sh("weft route advertise office 198.51.100.0/24 2001:db8:1::/64");
    advertise(one, "office", true);
    awaitGateway(2);
    until(
        "IPv6 is routed",
        () -> seenBy("[2001:db8:1::9]", three, in("office")).equals("2001:db8:1::2"));
    until("both are listed", () -> three.sh("weft routes -f state=standby").contains("h1"));
    assertThat(three.succeeds(in("office") + "ping -c1 -W0.5 198.51.100.2"))
        .as("the host itself")
        .isFalse();
    three.sh(
        "ip -n office route add default via $(ip -n office route list 198.51.100.0/24 | cut -d' ' -f3)");
    assertThat(seenBy("192.0.2.254", three, in("office")))
        .as("a subnet that is not advertised")
        .isEmpty();

    two.sh("ip link set lan down");
    awaitGateway(1);
    // The link lost its IPv6 address when it went down, and other tests route through that address.
    two.sh("ip link set lan up; ip address replace 2001:db8:1::2/64 dev lan nodad");
    awaitGateway(2);
    two.killAgent();
    try {
      awaitGateway(1);
    } finally {
      two.startAgent();
    }
    awaitGateway(2);

    two.sh("weft route withdraw office 198.51.100.0/24 2001:db8:1::/64");
    one.sh("weft route withdraw office 198.51.100.0/24");
    until("the route is gone", () -> !three.sh("ip -n office route").contains("198.51.100."));
    until("the gateway is gone", () -> !one.sh("ip address").contains("10.72."));
  }

  @Test
  @Tag("slow")
  void withoutMasqueradeTheLanReachesEndpointsUnderPolicy() throws Exception {
    SharedHosts.createNetwork(one, "plant", "10.73.0.0/16", null);
    advertise(one, "plant", false);
    router.sh("ip -n printer route add 10.73.0.0/16 via 198.51.100.1");
    String endpoint = attach(three, "plant").ip();
    until("the LAN sees the endpoint", () -> seenBy(PRINTER, three, in("plant")).equals(endpoint));
    assertThat(seenBy(endpoint, router, in("printer"))).isEqualTo(PRINTER);

    SharedHosts.applyPolicy(three, "plant", "{ingress: [{from: [{podSelector: {}}]}]}");
    until("the LAN is denied", () -> seenBy(endpoint, router, in("printer")).isEmpty());
    assertThat(seenBy(PRINTER, three, in("plant"))).isEqualTo(endpoint);
  }

  @Test
  @Tag("slow")
  void theLanReachesServicesAndNamesThroughEitherGatewayUnderPolicy() throws Exception {
    SharedHosts.createNetwork(one, "depot", "10.79.0.0/16", "fd79::/64");
    String lans = " depot 198.51.100.0/24 2001:db8:1::/64";
    three.sh("ip netns add depot; weft attach depot --netns depot --label app=depot");
    SharedHosts.serveClientAddress(three, in("depot"));
    one.sh("weft service create depot --network depot --select app=depot --port 80");
    one.sh("weft expose depot --dns");
    String resolver = one.sh("ip -br address | grep ^wfh | grep -o '10[.]79[.][0-9.]*'");
    String dig = "dig +short +time=1 +tries=1 @" + resolver + " depot.depot.weft ";
    until("the service has a name", () -> one.run(dig).out().startsWith("10.79."));
    String service = one.sh(dig);
    String service6 = "[" + one.sh(dig + "AAAA") + "]";
    String printer = in("printer");
    for (int gateway : List.of(2, 1)) {
      (gateway == 1 ? one : two).sh("weft route advertise --no-masquerade" + lans);
      // The backend's own route stays with host 2, which advertised first.
      routeDepotThrough(gateway);
      until("IPv4 is balanced", () -> seenBy(service, router, printer).equals(PRINTER));
      until("IPv6 is balanced", () -> seenBy(service6, router, printer).equals("2001:db8:1::9"));
      assertThat(router.run(printer + "curl -v -m 20 " + service + ":81").err())
          .contains("refused");
    }
    for (int gateway : List.of(2, 1)) {
      routeDepotThrough(gateway);
      for (String transport : List.of("+notcp", "+tcp")) {
        until(
            "names resolve through host " + gateway + " with " + transport,
            () -> router.run(printer + dig + transport).out().strip().equals(service));
      }
      assertThat(router.succeeds(printer + "ping -c1 -W0.3 " + resolver))
          .as("the host itself")
          .isFalse();
    }
    until("the exposed host is a client too", () -> seenBy(service, one, "").equals(resolver));

    SharedHosts.applyPolicy(one, "depot", "{ingress: [{from: [{podSelector: {}}]}]}");
    until("the service is denied", () -> seenBy(service, router, printer).isEmpty());
    until("names are denied", () -> !router.succeeds(printer + dig));
    SharedHosts.applyPolicy(
        one, "depot", "{ingress: [{from: [{ipBlock: {cidr: 198.51.100.9/32}}]}]}");
    until("the service is allowed", () -> seenBy(service, router, printer).equals(PRINTER));
    until("names are allowed", () -> router.succeeds(printer + dig));

    one.sh("weft route advertise" + lans);
    until("masquerade closes the service", () -> seenBy(service, router, printer).isEmpty());
    until("masquerade closes the resolver", () -> !router.succeeds(printer + dig));
    one.sh("weft service rm depot; weft unexpose depot; weft route withdraw" + lans);
    two.sh("weft route withdraw" + lans);
  }

  private static void routeDepotThrough(int gateway) {
    router.sh("ip -n printer route replace 10.79.0.0/16 via 198.51.100." + gateway);
    router.sh("ip -n printer route replace fd79::/64 via 2001:db8:1::" + gateway);
  }

  @Test
  void aRouterReachesAContainerByTheBlocksThatBirdAnnounces() throws Exception {
    String bird = new Prerequisite("docker").program("bird");
    SharedHosts.createNetwork(one, "public", "10.74.0.0/16", "fd74::/64");
    one.sh(
        "docker run -d --name public --network public -v /run/www:/www busybox httpd -f -h /www");
    EndpointView plain = attach(one, "public");
    String container =
        one.sh("docker inspect -f '{{.NetworkSettings.Networks.public.IPAddress}}' public");
    assertThat(one.sh("weft route export public --table 100")).contains("exported");
    Files.writeString(
        router.path("/run/bird.conf"),
        """
        router id 192.0.2.254;
        protocol device {}
        protocol kernel { ipv4 { export all; }; }
        protocol kernel { ipv6 { export all; }; }
        protocol bgp {
          local as 65000; neighbor 192.0.2.1 as 65001; connect delay time 1;
          ipv4 { import all; export none; };
          ipv6 { import all; export none; };
        }
        """);
    one.spawn(
        "bird",
        bird + " -f -s /run/bird.ctl -c " + Path.of("../examples/bgp/bird.conf").toAbsolutePath());
    router.spawn("bird", bird + " -f -s /run/bird.ctl -c /run/bird.conf");
    until(
        "the router reaches the container",
        () -> seenBy(container, router, "").equals("192.0.2.254"));
    until(
        "and over IPv6", () -> seenBy("[" + plain.ip6() + "]", router, "").equals("2001:db8::254"));

    String received = one.sh(in("public") + "nstat -asz IcmpInEchos");
    router.sh(
        "ip address add %1$s/32 dev lo; ping -c1 -W0.3 -I %1$s %2$s || ip address del %1$s/32 dev lo"
            .formatted(container, plain.ip()));
    assertThat(one.sh(in("public") + "nstat -asz IcmpInEchos"))
        .as("a forged source")
        .isEqualTo(received);
    assertThat(seenBy(container, one, "")).as("the host itself").isEmpty();

    one.sh("weft route unexport public");
    until("the blocks are withdrawn", () -> router.sh("ip route list proto bird").isEmpty());
    router.sh("ip route add " + container + " via 192.0.2.1");
    assertThat(seenBy(container, router, "")).as("while the container keeps the gateway").isEmpty();
    one.sh("docker rm -f public");
    DockerChecks.eventually(
        () -> assertThat(one.sh("ip -n public rule; ip address")).doesNotContain("10.74."));
  }

  @Test
  void unusableSubnetsAreRefusedAndLeaveNoGateway() {
    SharedHosts.createNetwork(one, "strict", "10.75.0.0/16", null);
    for (String subnet :
        List.of(
            "lan",
            "198.51.100.9/24",
            "0.0.0.0/0",
            "224.0.0.0/4",
            "10.75.1.0/24",
            "2001:db8:1::/64")) {
      Assertions.assertEquals(
          ErrorKind.USAGE,
          Assertions.assertThrows(
                  ApiException.class,
                  () ->
                      one.client()
                          .call(
                              "POST",
                              "/v1/routes",
                              new AdvertiseRequest("strict", List.of(subnet), null, null),
                              RoutesView.class),
                  subnet)
              .kind());
    }
    assertThat(one.sh("ip address")).doesNotContain("10.75.");
  }

  private static void advertise(Host host, String network, boolean masquerade) {
    host.client()
        .call(
            "POST",
            "/v1/routes",
            new AdvertiseRequest(network, List.of("198.51.100.0/24"), null, masquerade),
            RoutesView.class);
  }

  private static EndpointView attach(Host host, String network) {
    host.sh("ip netns add " + network);
    SharedHosts.serveClientAddress(host, in(network));
    return host.client()
        .attach(Requests.attach(network, "/run/netns/" + network, null, null, null));
  }

  private static void awaitGateway(int host) throws Exception {
    until(
        "host " + host + " routes",
        () -> seenBy(PRINTER, three, in("office")).equals("198.51.100." + host));
  }
}
