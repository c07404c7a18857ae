package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.until;
import static io.weft.lab.acceptance.SharedHosts.assertSeenBy;
import static io.weft.lab.acceptance.SharedHosts.in;
import static io.weft.lab.acceptance.SharedHosts.seenBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.node.api.view.EndpointView;
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Runs the plugin executable as a runtime would, alone and chained with the reference plugins. */
@Tag("ci")
@SharedHosts.Use
@SuppressWarnings("NullAway.Init")
final class CniTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ROUTER = "192.0.2.254";
  private static Host one;
  private static Host two;
  private static Host router;

  @BeforeAll
  static void start(DockerHosts hosts) {
    one = hosts.host(1);
    two = hosts.host(2);
    router = hosts.router();
    SharedHosts.createNetwork(one, "pods", "10.70.0.0/16", "fd70::/64");
  }

  @Test
  void containersReachEachOtherTheHostAndTheOutsideInBothFamilies() throws Exception {
    JsonNode a = add(one, "a", config().put("cniVersion", "0.4.0"));
    JsonNode b = add(two, "b", config());
    assertThat(a.path("ips").findValuesAsString("version")).containsExactly("4", "6");
    assertThat(b.path("ips").findValuesAsString("version")).isEmpty();
    assertThat(b.path("routes").findValuesAsString("dst")).containsExactly("0.0.0.0/0", "::/0");
    until("a reaches b", () -> seenBy(ip(b, 0), one, in("a")).equals(ip(a, 0)));
    until("over IPv6", () -> seenBy("[" + ip(b, 1) + "]", one, in("a")).equals(ip(a, 1)));
    assertSeenBy(ip(b, 0), one, "").isEqualTo(a.at("/ips/0/gateway").asString());
    assertSeenBy(ROUTER, one, in("a")).isEqualTo("192.0.2.1");
    assertSeenBy(ROUTER, two, in("b")).isEqualTo("192.0.2.2");
    until(
        "IPv6 is masqueraded", () -> seenBy("[2001:db8::254]", two, in("b")).equals("2001:db8::2"));
    two.sh(in("b") + "ping -c1 -W5 192.0.2.2");
    assertThat(one.sh(in("a") + "dig +short @127.0.0.11 b")).isEqualTo(ip(b, 0));

    router.sh("ip route add 10.70.0.0/16 via 192.0.2.1");
    assertThat(seenBy(ip(a, 0), router, "")).as("unsolicited traffic").isEmpty();
    router.sh("ip route del 10.70.0.0/16");
  }

  @Test
  void chainsWithPortmapAndBandwidth() throws Exception {
    new Prerequisite("docker")
        .require(
            Files.exists(Path.of("/usr/lib/cni/portmap")), "needs containernetworking-plugins");
    for (Host host : List.of(one, two)) {
      ObjectNode config = config().put("cniVersion", "1.0.0");
      JsonNode result = add(host, "web", config);
      config.set("prevResult", result);
      config.set(
          "runtimeConfig",
          JSON.readTree(
              """
              {"portMappings": [{"hostPort": 8070, "containerPort": 80, "protocol": "tcp"}],
               "bandwidth": {"ingressRate": 8000000, "ingressBurst": 800000}}\
              """));
      for (String plugin : List.of("portmap", "bandwidth")) {
        succeeded(run(host, environment("ADD", "web") + " /usr/lib/cni/" + plugin, config));
      }
      String published = "192.0.2." + (host.equals(one) ? 1 : 2) + ":8070";
      String gateway = result.at("/ips/0/gateway").asString();
      assertSeenBy(published, router, "").isEqualTo(ROUTER);
      assertSeenBy("127.0.0.1:8070", host, "").isEqualTo(gateway);
      assertSeenBy(published, host, in("web")).as("hairpin").isEqualTo(gateway);
      assertThat(host.sh("tc qdisc show dev " + result.at("/interfaces/0/name").asString()))
          .contains("tbf", "8Mbit");
      succeeded(call(host, "CHECK", "web", config));
      succeeded(run(host, environment("DEL", "web") + " /usr/lib/cni/portmap", config));
    }
  }

  @Test
  void policyCoversRoutedTrafficButNotThatOfAPodsHost() throws Exception {
    SharedHosts.applyPolicy(
        two,
        "pods",
        "{podSelector: {matchLabels: {app: db}}, policyTypes: [Ingress, Egress], egress: [{to: [{ipBlock: {cidr: 192.0.2.254/32}}]}]}");
    ObjectNode config = config();
    config.withArray("/args/cni/labels").addObject().put("key", "app").put("value", "db");
    config
        .withArray("/args/cni/labels")
        .addObject()
        .put("key", "weft.kubernetes.pod")
        .put("value", "db");
    String db = ip(add(two, "db", config), 0);
    String rule = " PREROUTING -p tcp --dport 8071 -j DNAT --to " + db + ":80";
    two.sh("iptables -t nat -A" + rule);
    assertSeenBy(ROUTER, two, in("db")).isEqualTo("192.0.2.2");
    assertSeenBy(db, two, "").as("a health probe").isNotEmpty();
    assertThat(seenBy("192.0.2.2:8071", router, "")).isEmpty();
    assertThat(two.succeeds(in("db") + "ping -c1 -W0.5 192.0.2.1")).isFalse();
    two.client().removePolicy("pods");
    until("the port opens", () -> seenBy("192.0.2.2:8071", router, "").equals(ROUTER));
    two.sh(in("db") + "ping -c1 -W5 192.0.2.1");
    two.sh("iptables -t nat -D" + rule);
  }

  @Test
  void anExposedHostKeepsItsAddressBesideTheGateway() throws Exception {
    String peer = ip(add(two, "peer", config()), 0);
    String exposed = JSON.readTree(two.sh("weft expose pods -o json")).path("ip").asString();
    until("the host uses it", () -> seenBy(peer, two, "").equals(exposed));
    assertThat(two.succeeds(in("peer") + "ping -c1 -W1 " + exposed)).isFalse();
    assertSeenBy(ROUTER, two, in("peer")).isEqualTo("192.0.2.2");
    two.client().unexpose("pods");
    assertSeenBy(peer, two, "").isNotEmpty().isNotEqualTo(exposed);
  }

  @Test
  void theGatewayGivesUpAnAddressThatAContainerRequests() throws Exception {
    SharedHosts.createNetwork(two, "fixed", "10.179.0.0/24", "fd00:179::/64");
    ObjectNode config = config().put("name", "fixed");
    JsonNode last = add(two, "early", config);
    for (int family : List.of(0, 1)) {
      String taken = last.at("/ips/" + family + "/gateway").asString();
      config.withObject("/args/cni").putArray("ips").add(taken);
      String name = "late" + family;
      last = add(two, name, config);
      assertThat(ip(last, family)).isEqualTo(taken);
      assertThat(last.at("/ips/" + family + "/gateway").asString()).isNotEqualTo(taken);
      for (String container : List.of("early", name)) {
        two.sh(in(container) + "ping -c1 -W5 " + ROUTER);
        until(
            "IPv6 leaves",
            () -> seenBy("[2001:db8::254]", two, in(container)).equals("2001:db8::2"));
      }
    }
  }

  @Test
  void checkFindsDamageAndDelIsIdempotent() throws Exception {
    ObjectNode config = config();
    config.set("prevResult", add(two, "c", config));
    assertThat(code(call(two, "ADD", "c", config()))).isEqualTo(4);
    assertThat(succeeded(call(two, "CHECK", "c", config))).isEmpty();
    two.sh("ip -n c route del default");
    assertThat(call(two, "CHECK", "c", config).out()).contains("default route");
    two.sh("ip -n c -4 address flush eth0");
    assertThat(call(two, "CHECK", "c", config).out()).contains("lacks the address");
    succeeded(
        run(two, environment("DEL", "c") + " CNI_NETNS= " + PluginExecutable.path(), config()));
    assertThat(two.sh("ip -n c link")).doesNotContain("eth0");
    succeeded(call(two, "DEL", "c", config));
    assertThat(code(call(two, "CHECK", "c", config))).isEqualTo(3);
  }

  @Test
  void gcRemovesOnlyUnlistedAttachmentsAndTheGatewayGoesWithItsNetwork() throws Exception {
    SharedHosts.createNetwork(two, "jobs", "10.71.0.0/16", null);
    ObjectNode config = config().put("name", "jobs");
    add(two, "kept", config);
    add(two, "stale", config);
    add(two, "other", config());
    assertThat(code(call(two, "GC", "", config))).isEqualTo(7);
    config
        .putArray("cni.dev/valid-attachments")
        .addObject()
        .put("containerID", "kept")
        .put("ifname", "eth0");
    succeeded(call(two, "GC", "", config));
    assertThat(names()).contains("kept", "other").doesNotContain("stale");
    succeeded(call(two, "DEL", "kept", config));
    two.client().removeNetwork("jobs");
    until("the gateway is gone", () -> !two.sh("ip address; nft list ruleset").contains("10.71."));
  }

  @Test
  void nothingLeaksWhileTheAgentIsDown() throws Exception {
    for (String name : List.of("running", "deleted", "queued")) {
      add(two, name, config());
    }
    two.killAgent();
    try {
      assertThat(code(call(two, "STATUS", "", config()))).isEqualTo(50);
      succeeded(call(two, "DEL", "deleted", config()));
      assertThat(code(call(two, "ADD", "deleted", config()))).isEqualTo(11);
      assertThat(two.sh("ip -n deleted link")).doesNotContain("eth0");
      succeeded(
          run(
              two,
              environment("DEL", "queued") + " CNI_NETNS= " + PluginExecutable.path(),
              config()));
      two.sh("nft flush ruleset");
      assertSeenBy(ROUTER, two, in("running")).isEqualTo("192.0.2.2");
    } finally {
      two.startAgent();
    }
    until("the queued removal is done", () -> !two.sh("ip -n queued link").contains("eth0"));
    DockerChecks.eventually(
        () -> assertThat(names()).contains("running").doesNotContain("deleted", "queued"));
    succeeded(call(two, "STATUS", "", config()));
    assertSeenBy(ROUTER, two, in("running")).isEqualTo("192.0.2.2");
  }

  /** CRI-O checks each pod when it restarts, with the list that it cached when the pod started. */
  @Test
  void checkNeedsNoAgent() throws Exception {
    ObjectNode config = config();
    config.set("prevResult", add(two, "alone", config));
    config.put("socket", "/run/weft/stopped.sock");
    assertThat(code(call(two, "STATUS", "", config))).isEqualTo(50);
    assertThat(succeeded(call(two, "CHECK", "alone", config))).isEmpty();
    assertThat(code(call(two, "CHECK", "alone", config.deepCopy().put("prevResult", 1))))
        .isEqualTo(6);
    two.sh("ip -n alone -6 address flush eth0");
    assertThat(call(two, "CHECK", "alone", config).out()).contains("lacks the address fd70:");
    two.sh("ip -n alone link set eth0 down");
    assertThat(call(two, "CHECK", "alone", config).out()).contains("eth0 is down");
    succeeded(call(two, "DEL", "alone", config()));
    assertThat(code(call(two, "CHECK", "alone", config))).isEqualTo(100);
  }

  @Test
  void anUnusedNetworkBecomesInternalAndBack() throws Exception {
    SharedHosts.createNetwork(two, "switched", "10.171.0.0/16", null);
    ObjectNode config = config().put("name", "switched");
    String apply = "echo 'networks: [{name: switched, subnet: 10.171.0.0/16}]' | weft apply -f -";
    add(two, "open", config);
    DockerChecks.assertRefused(two, "weft network update switched --internal", "has 1 endpoints");
    succeeded(call(two, "DEL", "open", config));
    assertThat(two.sh("weft network update switched --internal")).contains("is internal");
    assertThat(add(two, "closed", config).path("routes")).isEmpty();
    until("the gateway is gone", () -> !two.sh("ip address").contains("10.171."));
    DockerChecks.assertRefused(two, apply, "has 1 endpoints");
    succeeded(call(two, "DEL", "closed", config));
    two.sh("weft network update switched --internal=false");
    add(two, "reopened", config);
    assertSeenBy(ROUTER, two, in("reopened")).isEqualTo("192.0.2.2");
  }

  @Test
  void badInputGetsTheSpecifiedCode() throws Exception {
    two.sh("ip netns add bad");
    assertThat(code(call(two, "ADD", "bad", config().put("cniVersion", "9.9.9")))).isEqualTo(1);
    assertThat(code(call(two, "GC", "", config().put("cniVersion", "1.0.0")))).isEqualTo(1);
    assertThat(
            code(
                call(
                    two,
                    "ADD",
                    "bad",
                    config().set("ipam", JSON.readTree("{\"type\": \"dhcp\"}")))))
        .isEqualTo(2);
    assertThat(code(call(two, "ADD", "missing", config()))).isEqualTo(3);
    for (String setting :
        List.of(
            "CNI_COMMAND=UP",
            "CNI_NETNS=",
            "CNI_NETNS=/etc/hosts",
            "CNI_NETNS=/proc/1/ns/net",
            "CNI_IFNAME=a/b",
            "CNI_CONTAINERID=-x")) {
      Outcome refused =
          run(
              two,
              environment("ADD", "bad") + " " + setting + " " + PluginExecutable.path(),
              config());
      assertThat(code(refused)).as(setting).isEqualTo(4);
      assertThat(refused.out()).contains(setting.substring(0, setting.indexOf('=')));
    }
    for (String input : List.of("", "[]", "{\"cniVersion\": \"1.0.0\",}")) {
      assertThat(code(call(two, "ADD", "bad", input))).as(input).isEqualTo(6);
    }
    assertThat(code(call(two, "ADD", "bad", config().put("name", "nowhere")))).isEqualTo(7);
    assertThat(code(call(two, "ADD", "bad", config().put("socket", "/run/none.sock"))))
        .isEqualTo(11);
    assertThat(code(call(two, "STATUS", "", config().put("name", "nowhere")))).isEqualTo(50);
    assertThat(names()).doesNotContain("bad");
    assertThat(succeeded(call(two, "VERSION", "", "{\"cniVersion\": \"0.4.0\"}")))
        .contains("\"cniVersion\":\"0.4.0\"", "\"1.1.0\"");
  }

  @Test
  void needsNoOtherFileOnTheHost() throws Exception {
    two.sh(
        "ip netns add bare; install -D "
            + PluginExecutable.path()
            + " /var/lib/bare/weft; mkdir /var/lib/bare/run");
    String bare =
        " unshare --mount sh -c 'mount --rbind /run /var/lib/bare/run && chroot /var/lib/bare /weft'";
    succeeded(run(two, environment("ADD", "bare") + bare, config()));
    assertSeenBy(ROUTER, two, in("bare")).isEqualTo("192.0.2.2");
    succeeded(
        run(two, environment("DEL", "bare") + bare, config().put("socket", "/run/down.sock")));
    assertThat(two.sh("ip -n bare link")).doesNotContain("eth0");
    assertThat(two.sh("ls /run/down.sock.removed")).endsWith(".call");
    succeeded(run(two, environment("DEL", "bare") + bare, config()));
  }

  @Test
  void onlyTopLevelKeysAreSettings() {
    succeeded(
        call(
            two,
            "STATUS",
            "",
            """
            {"prevResult": {"cniVersion": "0.1.0"}, "note": "\\"}", "cniVersion": "1.1.0", "name": "pods",
             "socket": "\\/run\\u002fweft/weft.sock", "Socket": "/run/none.sock",
             "runtimeConfig": {"annotations": {"a": "}", "socket": "/run/none.sock"}}}\
            """));
  }

  @Test
  void aSecondaryInterfaceLeavesThePrimaryAlone() throws Exception {
    String peer = ip(add(one, "storage", config()), 0);
    add(two, "earlier", config());
    two.sh("ip netns add multi");
    succeeded(
        run(
            two,
            environment("ADD", "multi") + " /usr/lib/cni/ptp",
            """
            {"cniVersion": "1.0.0", "name": "primary", "type": "ptp", "ipMasq": true,
             "ipam": {"type": "host-local", "subnet": "172.29.70.0/24", "routes": [{"dst": "0.0.0.0/0"}]}}\
            """));
    String routes = two.sh("ip -n multi route");
    String net1 = " CNI_IFNAME=net1 " + PluginExecutable.path();
    for (boolean defaultRoute : List.of(false, true)) {
      ObjectNode config = config().put("defaultRoute", defaultRoute).put("resolver", false);
      JsonNode result =
          JSON.readTree(succeeded(run(two, environment("ADD", "multi") + net1, config)));
      // ptp has only just enabled forwarding, so Weft must have lifted its uplink guard.
      assertSeenBy(ROUTER, two, in("multi")).isEqualTo("192.0.2.2");
      until("net1 reaches the peer", () -> seenBy(peer, two, in("multi")).equals(ip(result, 0)));
      assertThat(two.sh("ip -n multi route get " + ROUTER)).contains("dev eth0");
      assertSeenBy(ROUTER, two, in("multi")).isEqualTo("192.0.2.2");
      config.set("prevResult", result);
      succeeded(run(two, environment("CHECK", "multi") + net1, config));
      succeeded(run(two, environment("DEL", "multi") + net1, config));
      assertThat(two.sh("ip -n multi route")).isEqualTo(routes);
    }
    succeeded(call(two, "DEL", "multi", config().put("socket", "/run/none.sock")));
    assertThat(two.sh("ip -n multi route")).as("eth0 is not Weft's").isEqualTo(routes);
    two.sh("ip netns del multi");
  }

  @Test
  @Tag("slow")
  void policySeesTheOriginalPortsOfTrafficBetweenSidecars() throws Exception {
    new Prerequisite("docker").program("haproxy");
    SharedHosts.createNetwork(one, "mesh", "10.170.0.0/16", null);
    String server = addWithSidecar(two, "server");
    addWithSidecar(one, "client");
    String stranger = addWithSidecar(two, "stranger");
    two.sh(in("server") + "busybox httpd -p 81 -h /run/www");
    // The application sees its own proxy as the client.
    until("the client is served", () -> seenBy(server + ":81", one, in("client")).equals(server));
    until("the stranger is served", () -> seenBy(server, two, in("stranger")).equals(server));
    until("the stranger serves", () -> seenBy(stranger, one, in("client")).equals(stranger));

    SharedHosts.applyPolicy(
        two,
        "mesh",
        """
        {podSelector: {matchExpressions: [{key: app, operator: In, values: [client, server]}]},
         ingress: [{from: [{podSelector: {matchLabels: {app: client}}}], ports: [{port: 80}]}],
         egress: [{to: [{podSelector: {matchLabels: {app: server}}}]}]}\
        """);
    until("egress is denied", () -> seenBy(stranger, one, in("client")).isEmpty());
    until("ingress is denied", () -> seenBy(server, two, in("stranger")).isEmpty());
    assertThat(seenBy(server + ":81", one, in("client"))).isEmpty();
    until("port 80 is allowed", () -> seenBy(server, one, in("client")).equals(server));
    assertThat(one.sh(in("client") + "curl -si -m 10 http://" + server))
        .contains("via: client", "via: server");
    two.client().removePolicy("mesh");
  }

  /** Redirects TCP in both directions to a proxy in the pod, as Istio and Linkerd do. */
  private static String addWithSidecar(Host host, String app) throws Exception {
    ObjectNode config = config().put("name", "mesh");
    config.withArray("/args/cni/labels").addObject().put("key", "app").put("value", app);
    String address = ip(add(host, app, config), 0);
    host.sh(
        """
        cat >/run/%1$s.cfg <<END
        global
          uid 1337
          maxconn 50
        listen sidecar
          bind :15001,:15006
          mode http
          retries 0
          timeout connect 1s
          http-response add-header via %1$s
          server original 0.0.0.0
        END
        %2$s haproxy -q -D -f /run/%1$s.cfg
        %2$s iptables -t nat -A PREROUTING -p tcp -j REDIRECT --to-ports 15006
        %2$s iptables -t nat -A OUTPUT -p tcp -m owner ! --uid-owner 1337 -j REDIRECT --to-ports 15001
        """
            .formatted(app, in(app)));
    return address;
  }

  @Test
  void aContainerWhoseLabelsCannotBeReadIsIsolatedAndReported() throws Exception {
    SharedHosts.createNetwork(one, "tags", "10.178.0.0/16", "fd78:1::/64");
    String spec = "echo {\\\"labels\\\":{\\\"app\\\":\\\"%s\\\"}}";
    succeeded(podmanRun(1, spec.formatted("web")));
    succeeded(podmanRun(2, "echo Error: database is locked >&2; exit 1"));
    succeeded(podmanRun(3, spec.formatted("web")));
    String ping =
        "ip netns exec tag1 busybox ping -c1 -W1 $(ip -n tag%d -4 -br address show eth0 | grep -o '10[.0-9]*')";
    one.sh(ping.formatted(2));
    assertThat(one.sh("weft status; true")).doesNotContain("of container tag");

    one.sh(
        "echo '{name: tags, network: tags, select: {app: db}, allow: [{}]}' | weft policy apply -");
    until("a warning", () -> one.sh("weft status; true").contains("of container tag2"));
    until("it is closed", () -> !one.succeeds(ping.formatted(2)));
    one.sh(ping.formatted(3));
    one.sh("weft policy rm tags; for n in 1 2 3; do ip netns del tag$n; done");
  }

  /** Calls the netavark plugin from a shell named podman, whose "generate spec" runs a script. */
  private static Outcome podmanRun(int n, String generateSpec) {
    ObjectNode input = JSON.createObjectNode();
    input.put("container_id", String.valueOf(n).repeat(64)).put("container_name", "tag" + n);
    input.putObject("network_options").put("interface_name", "eth0");
    input.putObject("network").put("name", "tags");
    one.sh(
        """
        mkdir -p /var/lib/tag%1$d; cd /var/lib/tag%1$d; cp /bin/bash podman; ip netns add tag%1$d
        echo '%2$s' >generate
        echo '%3$s setup /run/netns/tag%1$d; exit $?' >run
        """
            .formatted(n, generateSpec, PluginExecutable.path()));
    return run(
        one, "cd /var/lib/tag" + n + "; ./podman run -d -l app=db image -l argument=1", input);
  }

  private static ObjectNode config() {
    return JSON.createObjectNode()
        .put("cniVersion", "1.1.0")
        .put("type", "weft")
        .put("name", "pods");
  }

  private static JsonNode add(Host host, String container, ObjectNode config) throws IOException {
    host.sh("ip netns add " + container);
    JsonNode result = JSON.readTree(succeeded(call(host, "ADD", container, config)));
    SharedHosts.serveClientAddress(host, in(container));
    return result;
  }

  private static String environment(String command, String container) {
    return "CNI_COMMAND=%s CNI_CONTAINERID=%2$s CNI_NETNS=/run/netns/%2$s CNI_IFNAME=eth0 CNI_PATH=/usr/lib/cni"
        .formatted(command, container);
  }

  private static Outcome call(Host host, String command, String container, Object input) {
    return run(host, environment(command, container) + " " + PluginExecutable.path(), input);
  }

  private static Outcome run(Host host, String command, Object input) {
    return host.run(command + " <<<'" + input + "'");
  }

  private static String succeeded(Outcome outcome) {
    assertThat(outcome.code()).as("%s", outcome).isZero();
    return outcome.out();
  }

  private static int code(Outcome outcome) throws IOException {
    assertThat(outcome.code()).as("%s", outcome).isOne();
    return JSON.readTree(outcome.out()).path("code").asInt();
  }

  private static String ip(JsonNode result, int index) {
    return result.path("ips").path(index).path("address").asString().split("/", -1)[0];
  }

  private static List<String> names() {
    return two.client().endpoints().endpoints().stream().map(EndpointView::name).toList();
  }
}
