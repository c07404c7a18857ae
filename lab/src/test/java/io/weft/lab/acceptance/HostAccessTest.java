package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.ExposeRequest;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.testing.Requests;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Default routes and exposed networks. The tests share one cluster and build on each other. */
@Tag("ci")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init")
final class HostAccessTest {
  private static final String ROUTER = "192.0.2.254";
  private static final String ROUTER6 = "2001:db8::254";
  private static final String FORWARDING = "grep . /proc/sys/net/ipv?/conf/{all,eth0}/*forwarding";

  private static DockerHosts hosts;
  private static Host one;
  private static Host two;
  private static boolean perInterfaceIpv6;
  private static String forwardingBefore;

  /** A network namespace, entered by a command prefix. */
  private record Place(Host host, String prefix) {
    static Place of(Host host) {
      return new Place(host, "");
    }

    static Place in(Host host, String netns) {
      return new Place(host, "nsenter --net=/run/netns/" + netns + " ");
    }

    String sh(String command) {
      return host.sh(prefix + command);
    }

    boolean pings(String address) {
      return host.succeeds(prefix + "busybox ping -c1 -W1 " + address);
    }

    void awaitPing(String address) throws Exception {
      until(prefix + "ping " + address, () -> pings(address));
    }

    String address(String family, String device) {
      return sh("ip -o %s address show %s scope global".formatted(family, device))
          .split("[ /]+", -1)[3];
    }

    String echoes(String direction) {
      return sh("nstat -asz Icmp%1$sEchos Icmp6%1$sEchos".formatted(direction));
    }

    /** Counts at both ends, because a missing reply does not show that nothing arrived. */
    void assertCannotReach(Place target, String address) {
      String sent = echoes("Out");
      String received = target.echoes("In");
      assertThat(pings(address)).as("%sping %s", prefix, address).isFalse();
      assertThat(echoes("Out")).isNotEqualTo(sent);
      assertThat(target.echoes("In")).as("%sping %s", prefix, address).isEqualTo(received);
    }
  }

  @BeforeAll
  static void start() throws Exception {
    hosts = DockerHosts.create("host-access");
    hosts.startCluster();
    one = hosts.host(1);
    two = hosts.host(2);
    perInterfaceIpv6 = two.succeeds("test -e /proc/sys/net/ipv6/conf/all/force_forwarding");
    if (!perInterfaceIpv6) {
      two.sh("echo 1 >/proc/sys/net/ipv6/conf/all/forwarding");
    }
    forwardingBefore = two.sh(FORWARDING);
    one.client().createNetwork(NetworkCreation.overlay("blue", "10.50.0.0/16", "fd50::/64"));
    one.client().createNetwork(NetworkCreation.overlay("red", "10.60.0.0/16", null));
    one.sh("ip netns add db");
    two.sh("ip netns add app; ip netns add other; ip netns add spare");
    one.client().attach(Requests.attach("blue", "/run/netns/db", null, "db", null));
  }

  @AfterAll
  static void stop() {
    if (hosts != null) {
      hosts.close();
    }
  }

  @Test
  @Order(1)
  void plainAttachGetsTheFirstAddressAndNoRouteOut() {
    assertThat(endpoint(one, "db").ip()).isEqualTo("10.50.0.1");
    assertThat(Place.in(one, "db").sh("ip route")).doesNotContain("default");
    assertThat(one.sh("nft list tables")).doesNotContain("weft-access");
  }

  @Test
  @Order(2)
  void defaultRouteMasqueradesBothFamilies() throws Exception {
    two.sh("weft attach blue --netns app --name app --alias www --default-route");
    assertThat(endpoint(two, "app").aliases()).containsExactly("www");
    assertThat(endpoint(two, "app").runtime()).isEqualTo("attach");
    hosts.router().sh("mkdir /run/www; head -c 1000000 /dev/zero >/run/www/index.html");
    hosts.router().spawn("httpd", "busybox httpd -f -vv -h /run/www");
    Place app = Place.in(two, "app");
    for (String server : List.of(ROUTER, "[" + ROUTER6 + "]")) {
      assertThat(
              app.sh("curl -sSg -m 20 --retry 2 --retry-connrefused http://" + server + " | wc -c"))
          .isEqualTo("1000000");
    }
    assertThat(hosts.router().log("httpd")).contains("192.0.2.2]", "[2001:db8::2]");
    app.awaitPing("10.50.0.1");
  }

  @Test
  @Order(3)
  void egressPolicyCoversTheDefaultRoute() throws Exception {
    Place app = Place.in(two, "app");
    two.sh(
        "echo '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: out}, spec: {egress: [{to: [{ipBlock: {cidr: 2001:db8::/32}}]}]}}' | weft policy apply --network blue -");
    until("IPv4 is denied", () -> !app.pings(ROUTER));
    app.assertCannotReach(Place.of(hosts.router()), ROUTER);
    app.awaitPing(ROUTER6);
    two.client().removePolicy("out");
    app.awaitPing(ROUTER);
  }

  @Test
  @Order(3)
  void nothingButRepliesEntersByTheGateway() throws Exception {
    attachWithRoute("red", "other");
    Place app = Place.in(two, "app");
    Place other = Place.in(two, "other");
    other.awaitPing(ROUTER);
    other.assertCannotReach(app, app.address("-4", "weftgw"));
    other.assertCannotReach(Place.of(two), "192.0.2.2");
    String borrowed = app.address("-4", "weftgw");
    other.sh("ip address add " + borrowed + "/32 dev lo");
    other.assertCannotReach(Place.of(hosts.router()), "-I " + borrowed + " " + ROUTER);
    other.sh("ip address del " + borrowed + "/32 dev lo");
    for (String family : List.of("-4", "-6")) {
      String address = app.address(family, "weftgw");
      routeViaTwo(address);
      Place.of(hosts.router()).assertCannotReach(app, address);
      Place.of(two).assertCannotReach(app, address);
    }
  }

  @Test
  @Order(4)
  void survivesRestartAndFlushWithoutBecomingARouter() throws Exception {
    Place app = Place.in(two, "app");
    hosts.router().sh("ip route flush via 192.0.2.2; ip -6 route flush via 2001:db8::2");
    two.killAgent();
    two.sh("nft flush ruleset");
    app.awaitPing(ROUTER);
    two.startAgent();
    until("the plain copy is back", () -> two.sh("nft list tables").contains("weft-access\n"));
    two.sh("nft flush ruleset");
    app.awaitPing(ROUTER);
    app.awaitPing(ROUTER6);

    for (String address :
        perInterfaceIpv6 ? List.of("192.0.2.1", "2001:db8::1") : List.of("192.0.2.1")) {
      routeViaTwo(address);
      Place.of(hosts.router()).assertCannotReach(Place.of(one), address);
    }
  }

  @Test
  @Order(5)
  void refusalsLeaveNothingBehind() {
    one.sh("weft network create closed --internal; weft network create pool --pool");
    one.client().createNetwork(NetworkCreation.overlay("lan", "10.70.0.0/16", null));
    two.sh("ip address add 10.70.3.1/24 dev eth0; ln -s /proc/1/ns/net /run/netns/host");

    assertThatThrownBy(() -> attachWithRoute("closed", "spare")).hasMessageContaining("internal");
    assertThatThrownBy(() -> attachWithRoute("red", "app"))
        .hasMessageContaining("already has a default route");
    assertThatThrownBy(() -> attachWithRoute("red", "host")).hasMessageContaining("host itself");
    assertThatThrownBy(() -> expose("lan", Map.of())).hasMessageContaining("overlaps 10.70.3.1/24");
    assertThatThrownBy(() -> expose("pool", Map.of())).hasMessageContaining("address pool");
    assertThatThrownBy(() -> expose("none", Map.of())).hasMessageContaining("'none'");
    assertThatThrownBy(() -> two.client().unexpose("red")).hasMessageContaining("not exposed");

    assertThat(two.sh("ip -o link | grep -c ': wf[egh]'")).isEqualTo("4");
    two.sh("rm /run/netns/host");
  }

  @Test
  @Order(6)
  void gatewayGoesWithItsLastUser() throws Exception {
    two.client().detach("app");
    assertThat(Place.in(two, "app").sh("ip link")).doesNotContain("weft");
    Place.in(two, "other").awaitPing(ROUTER);
    two.sh("ip netns delete other");
    until("the table is gone", () -> !two.sh("nft list tables").contains("weft-access"));
    assertThat(two.sh(FORWARDING)).isEqualTo(forwardingBefore);
  }

  @Test
  @Order(7)
  void worksWhenDockerStartsLater() throws Exception {
    EndpointView spare = attachWithRoute("red", "spare");
    two.startDocker();
    two.sh(
        "docker run -d --name box busybox; ip netns attach box $(docker inspect -f {{.State.Pid}} box)");
    Place box = Place.in(two, "box");
    assertThat(two.sh("iptables -S FORWARD")).contains("-P FORWARD DROP");
    box.awaitPing(ROUTER);
    Place.in(two, "spare").awaitPing(ROUTER);
    Place.in(two, "spare").assertCannotReach(box, box.address("-4", "eth0"));

    two.client().detach(spare.id());
    assertThat(two.sh("iptables -S FORWARD")).doesNotContain("wfg");
    box.awaitPing(ROUTER);
  }

  @Test
  @Order(8)
  void exposeConnectsTheHostAndNobodyElse() throws Exception {
    two.sh("weft expose blue --label app=proxy");
    EndpointView own = endpoint(two, "h2-blue");
    assertThat(own.runtime()).isEqualTo("host");
    assertThat(two.client().expose(new ExposeRequest("blue", null, null, null, null, null)))
        .isEqualTo(own);
    Place db = Place.in(one, "db");
    Place.of(two).awaitPing("10.50.0.1");
    Place.of(two).awaitPing(db.address("-6", "weft0"));
    db.assertCannotReach(Place.of(two), own.ip());
    one.sh(
        "echo '{name: proxy, network: blue, select: {app: proxy}, allow: [{}]}' | weft policy apply -");
    db.awaitPing(own.ip());
    attachWithRoute("blue", "app");
    Place.in(two, "app").awaitPing(own.ip());
    assertThat(Place.in(two, "app").sh("ip neighbour show " + own.ip())).contains(own.mac());

    attachWithRoute("red", "spare");
    routeViaTwo("10.50.0.0/16");
    two.sh("iptables -P FORWARD ACCEPT");
    for (Place outsider :
        List.of(Place.in(two, "box"), Place.in(two, "spare"), Place.of(hosts.router()))) {
      outsider.assertCannotReach(db, "10.50.0.1");
      outsider.assertCannotReach(Place.of(two), own.ip());
    }
    one.sh("weft policy rm proxy");
    two.sh("iptables -P FORWARD DROP");
  }

  @Test
  @Order(9)
  void policyAppliesToTheHostInBothDirections() throws Exception {
    Files.writeString(
        one.path("/run/policy.yaml"),
        "{name: admins, network: blue, select: {}, allow: [{from: {app: admin}}]}");
    one.sh("weft policy apply /run/policy.yaml");
    String own = endpoint(two, "h2-blue").ip();
    until("db rejects the host", () -> !Place.of(two).pings("10.50.0.1"));
    until("the host rejects db", () -> !Place.in(one, "db").pings(own));
    Place.in(two, "app").assertCannotReach(Place.of(two), own);
    Place.of(hosts.router()).awaitPing("192.0.2.2");

    expose("blue", Map.of("app", "admin"));
    Place.of(two).awaitPing("10.50.0.1");
  }

  @Test
  @Order(10)
  void exposeSurvivesARebootUntilUnexposed() throws Exception {
    EndpointView before = endpoint(two, "h2-blue");
    two.reboot();
    two.startAgent();
    Place.of(two).awaitPing("10.50.0.1");
    assertThat(endpoint(two, "h2-blue")).isEqualTo(before);
    assertThat(two.sh("nft list tables")).contains("weft-access");

    two.sh("weft unexpose blue");
    assertThat(two.sh("ip link; nft list tables")).doesNotContain("wfh", "weft-access", "weft-wfe");
  }

  private static void routeViaTwo(String destination) {
    String via = destination.contains(":") ? "2001:db8::2" : "192.0.2.2";
    hosts.router().sh("ip route replace " + destination + " via " + via);
  }

  private static EndpointView attachWithRoute(String network, String netns) {
    return two.client()
        .attach(
            new AttachRequest(
                network, "/run/netns/" + netns, null, null, null, null, null, null, true, null));
  }

  private static void expose(String network, Map<String, String> labels) {
    two.client().expose(new ExposeRequest(network, null, null, new TreeMap<>(labels), null, null));
  }

  private static EndpointView endpoint(Host host, String name) {
    return host.client().endpoints().endpoints().stream()
        .filter(endpoint -> endpoint.name().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
