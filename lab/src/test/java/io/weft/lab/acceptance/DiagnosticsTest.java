package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.Json;
import io.weft.node.api.view.ExplainView;
import io.weft.node.api.view.StepView;
import io.weft.node.cli.WeftMain;
import io.weft.testing.Programs;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.node.ObjectNode;

/** Explain, ping, top and the API's schemas on a real cluster. Host 3 asks about hosts 1 and 2. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init")
final class DiagnosticsTest {
  private static final String QUERY = "web db tcp/5432";

  private AcceptanceLab lab;
  private ValidatingClient api;
  private Attached web;
  private Attached db;
  private ServerSocket server;

  @BeforeAll
  void start() throws Exception {
    lab = AcceptanceLab.up(3);
    api = new ValidatingClient(lab.client(3));
    api.call(
        "createNetwork",
        "{'name':'blue','subnet':'10.50.0.0/16','subnet6':'fd50::/64','reserved':'10.50.255.0/24'}");
    api.call("createNetwork", "{'name':'red','subnet':'10.60.0.0/16'}");
    lab.attach(2, "red", "other");
    web = lab.attach(1, "blue", "web");
    db = lab.attach(2, "blue", "db", Map.of("app", "db"));
    server = listen("::", 5432);
  }

  @BeforeEach
  void healthy() throws Exception {
    untilOk(QUERY);
  }

  @AfterAll
  void stop() throws IOException {
    if (server != null) {
      server.close();
    }
    if (lab != null) {
      lab.close();
    }
  }

  @Test
  void aWorkingPathIsCheckedOnBothHosts() throws Exception {
    assertThat(explain(QUERY).steps())
        .map(step -> step.name() + "@" + step.host())
        .contains(
            "mtu@host1",
            "mtu@host2",
            "fdb@host1",
            "neighbour@host2",
            "listener@host2",
            "probe@host1");
    for (String query :
        List.of(
            "host1 host2",
            "host3 host1 7940",
            "db.blue.weft blue/web",
            "web web",
            "web " + db.view().ip6() + " 5432/tcp")) {
      untilOk(query);
    }
    assertThat(weft(0, "explain " + QUERY)).endsWith("no problem found\n");
  }

  @Test
  void unknownNamesAndDifferentNetworks() throws Exception {
    assertBroken("wbe db", "resolve", "did you mean 'web'?");
    assertBroken("web 10.50.77.7", "resolve", "unknown name or address");
    assertBroken("web other", "network", "web is on blue, other on red");
    assertThat(weft(1, "explain web other")).contains("FAIL", "fix: networks are isolated");
    assertThat(weft(2, "explain web db tcp/70000")).hasLineCount(1);
    assertThat(weft(2, "explain web 10.99.0.2")).contains("run this on host1");
  }

  @Test
  void aServiceIsFollowedToItsBackends() throws Exception {
    weft(0, "service create store --network blue --select app=none --port 80:5432 --port 81:9");
    try {
      assertBroken("web store 80", "backends", "no endpoint on blue matches");
      weft(0, "service update store --select app=db");
      var service = lab.client(3).service("store");
      for (String to : List.of("store", "store.blue.weft 80", service.ip(), service.ip6())) {
        untilOk("web " + to);
      }
      untilOk("db store");
      untilOk("store web");
      assertThat(weft(0, "explain web store"))
          .contains("db listens on tcp/5432", "connected to " + service.ip() + " on tcp/80");
      assertBroken("web store 5432", "service", "tcp/80, tcp/81");
      assertBroken("web store 81", "listener", "tcp/9");
      assertBroken("other store", "network", "service store on blue");
      assertBroken("host1 store", "network", "weft expose blue");
      assertBroken("web stoer", "resolve", "did you mean 'store'?");
      try (var _ =
          fault(() -> in(web), "iptables -A OUTPUT -p tcp --dport 80 -j REJECT", "iptables -F")) {
        assertBroken("web store", "firewall", "--dport 80");
      }
      weft(0, "service update store --health tcp:9");
      until(
          "db leaves the rotation",
          () -> explain("web store").steps().getLast().actual().contains("none is in rotation"));
    } finally {
      api.call("removeService", "store");
    }
  }

  @Test
  void aHostNeedsTheNetworkExposed() throws Exception {
    assertBroken("host3 db", "network", "weft expose blue");
    api.call("expose", "{'network':'blue'}");
    untilOk("host3 db tcp/5432");
    api.call("unexpose", "blue");
  }

  @Test
  void nothingListening() throws Exception {
    assertBroken("web db tcp/80", "listener", "use an open port: 5432");
    assertBroken("web db udp/53", "listener", "nothing is listening");
    sh(in(db), "ip link set lo up");
    try (var _ = listen("127.0.0.1", 80)) {
      assertBroken("web db tcp/80", "listener", "only on 127.0.0.1");
    }
  }

  @Test
  void aPolicyDenies() throws Exception {
    api.call(
        "applyPolicy",
        "{'name':'lockdown','network':'blue','select':{'app':'db'},'allow':[{'ports':['icmp']}]}");
    try {
      api.call("listPolicies", "");
      assertBroken(QUERY, "policy", "lockdown");
      untilOk("web db");
    } finally {
      api.call("removePolicy", "lockdown");
    }
  }

  @Test
  void aPortIsBlockedInsideTheEndpoint() throws Exception {
    try (var _ = new Echo(db.netns(), 5432);
        var _ =
            fault(
                () -> in(db),
                "iptables -A INPUT -p tcp --dport 22 -j DROP; for p in tcp udp; do iptables -A INPUT -p $p --dport 5432 -j REJECT; done",
                "iptables -F")) {
      assertBroken(QUERY, "firewall", "dropped by 'iptables -A INPUT -p tcp -m tcp --dport 5432");
      assertBroken("web db udp/5432", "firewall", "-p udp");
    }
  }

  @Test
  void aRedirectedPortNeedsNoListener() throws Exception {
    try (var _ =
        fault(
            () -> in(db),
            "iptables -t nat -A PREROUTING -p tcp --dport 8080 -j REDIRECT --to-ports 5432",
            "iptables -t nat -F")) {
      untilOk("web db tcp/8080");
    }
  }

  @Test
  void udpIsDroppedByARuleWithoutACounter() throws Exception {
    try (var _ = new Echo(db.netns(), 5353);
        var _ = new Echo(db.netns(), 535);
        var _ = drop(() -> lab.hostNamespace(2), "bridge", "udp dport 5353")) {
      assertBroken("web db udp/5353", "firewall", "udp dport 5353 drop");
      untilOk("web db udp/535");
    }
  }

  @Test
  void theHostDropsInForward() throws Exception {
    try (var _ = drop(() -> lab.hostNamespace(2), "bridge", "tcp dport 5432")) {
      assertBroken(QUERY, "firewall", "tcp dport 5432 drop' in host2");
    }
  }

  @Test
  void espIsBlocked() throws Exception {
    // Path probes (SPI 0) still pass, or the tunnel would move to the TLS link.

    try (var _ =
        drop(
            lab::wire,
            "inet",
            "ip saddr 10.99.0.3 udp dport 7942 @th,64,32 != 0 drop; ip saddr 10.99.0.3 meta l4proto esp")) {
      assertBroken("host3 host1", "tunnel", "to and from 10.99.0.1");
      assertThat(weft(1, "ping host1 -c 1 -W 200ms")).contains("100% loss");
    }
  }

  @Test
  void anMtuBlackHoleOnTheReturnPath() throws Exception {
    try (var _ =
        drop(
            lab::wire,
            "inet",
            "ip saddr 10.99.0.2 ip daddr 10.99.0.1 meta l4proto != tcp meta length > 1340")) {
      assertThat(assertBroken(QUERY, "mtu", "packets over about 12").host()).isEqualTo("host2");
    }
  }

  @Test
  void anEndpointLosesItsRoute() throws Exception {
    String route = " blackhole " + web.view().ip();
    try (var _ = fault(() -> in(db), "ip route add" + route, "ip route del" + route)) {
      assertBroken(QUERY, "route", "no route");
    }
  }

  @Test
  void outboundTrafficNeedsForwardingAndAnOpenForwardChain() throws Exception {
    Callable<NetworkNamespace> host = () -> lab.hostNamespace(3);
    sh(host.call(), "echo 1 >/proc/sys/net/ipv4/ip_forward");
    api.call(
        "attach",
        "{'network':'red','name':'app','defaultRoute':true,'netns':'%s'}"
            .formatted(lab.lab().newEndpointNamespace()));
    String query = "app 10.99.0.1";
    untilOk(query);
    String setting = " >/proc/sys/net/ipv4/conf/eth0/forwarding";
    try (var _ = fault(host, "echo 0" + setting, "echo 1" + setting)) {
      assertBroken(query, "forwarding", "forwarding is off on eth0");
    }
    try (var _ = fault(host, "iptables -I FORWARD -j DROP", "iptables -D FORWARD -j DROP")) {
      assertBroken(query, "firewall", "'iptables -A FORWARD -j DROP' in host3");
    }
    assertBroken("app 10.99.0.3", "forwarding", "weft expose");
    api.call("detach", "app");
  }

  @Test
  void pingMeasuresTheTunnel() {
    assertThat(weft(0, "ping host2 -c 2 -W 20 -i 0.01 -s 1200"))
        .contains("reply from host2", "1200 bytes", "2 received");
    assertThat(weft(0, "ping 10.99.0.1 -c 1 -W 20 -o json"))
        .hasLineCount(1)
        .contains("\"ok\":true");
    assertThat(weft(1, "ping nobody")).contains("no member");
    assertThat(weft(2, "ping host2 -s 9000")).contains("tunnel MTU");
  }

  @Test
  void topFollowsTheClusterInATerminal() throws Exception {
    assertThat(weft(0, "top --once -i 100ms")).contains("hosts 3/3 alive", "host1");
    List<String> command = new ArrayList<>(List.of("new-session", "-d", "-x", "120", "-y", "20"));
    command.addAll(
        WeftProcess.command(List.of(), List.of("top", "--socket", lab.lab().socket(3).toString())));
    tmux(command.toArray(String[]::new));
    try {
      untilScreen("host2 +alive +up");
      tmux("send-keys", "2");
      untilScreen("db +blue +" + db.view().ip());
      tmux("send-keys", "5");
      untilScreen("CONTAINER +SENT/S +RETRANS/S");
      tmux("send-keys", "4");
      untilScreen("SUBJECT");
      api.call("fireEvent", "{'name':'deploy'}");
      untilScreen("user-event +deploy");
      tmux("send-keys", "q");
      untilScreen("no server running");
    } finally {
      tmux("kill-server");
    }
  }

  @Test
  void responsesMatchTheirSchemas() throws Exception {
    api.call("createService", "{'name':'sql','network':'blue'}");
    assertBroken("web sql", "service", "no endpoint holds");
    String token = api.call("createToken", "{'ttlMillis':60000,'uses':1}").path("token").asString();
    api.call("updateLabels", "{'set':{'rack':'r1'}}");
    api.call("query", "{'name':'ping','timeoutMillis':200}");
    Map<String, String> queries =
        Map.of(
            "getRtt",
            "?from=host1",
            "ping",
            "?host=host1",
            "getService",
            "sql",
            "suggestPolicies",
            "?network=blue",
            "reportReach",
            "?network=blue");
    for (String id : api.reads()) {
      if (id.equals("getVerification")) {
        continue; // VerifyTest validates it, on a running test
      }
      api.call(
          id,
          id.startsWith("explain") ? "?from=web&to=db&port=tcp/80" : queries.getOrDefault(id, ""));
    }
    api.call("revokeToken", token.split("\\.", 2)[0]);
    api.call("removeService", "sql");
    ObjectNode wrong = ((ObjectNode) api.call("getStatus", "")).putNull("name");
    assertThat(api.violations("getStatus", "/responses/200", wrong)).hasSize(1);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void aDeadHostIsNamedForItsEndpoints() throws Exception {
    lab.lab().kill(2);
    assertThat(explain(QUERY).steps().getLast().hint()).contains("host2 is up");
    lab.untilState(3, 2, "failed");
    assertBroken(QUERY, "member", "host2 is failed");
    Path manifest = lab.folder().resolve("weft.yaml");
    Files.writeString(manifest, "networks: [{name: red, subnet: 10.60.0.0/16}]");
    assertThat(weft(0, "apply --adopt -f " + manifest)).contains("network red adopted");
    Files.writeString(manifest, "networks: []");
    until(
        "host2's restart grace ends",
        () -> weft(5, "network rm red").contains("may be in use on host2"));
    assertThat(weft(5, "apply --prune -f " + manifest)).contains("may be in use on host2");
    // Policy is still enforced on the endpoints of a failed host.
    api.call("explainPolicy", "?from=web&to=db&port=tcp/80");
    assertThat(weft(0, "network rm red --force")).contains("is removed");
    for (String id :
        List.of(
            "getStatus",
            "listMembers",
            "listPeers",
            "listTunnels",
            "listVoters",
            "rotateTunnelKeys")) {
      api.call(id, "");
    }
  }

  private StepView assertBroken(String query, String step, String text) throws IOException {
    ExplainView result = explain(query);
    StepView last = result.steps().getLast();
    assertThat(result.ok()).as("%s", result).isFalse();
    assertThat(last.name()).as("%s", last).isEqualTo(step);
    assertThat(last.actual() + " " + last.hint()).contains(text);
    return last;
  }

  private void untilOk(String query) throws Exception {
    try {
      until(query + " works", () -> explain(query).ok());
    } catch (AssertionError e) {
      throw new AssertionError(explain(query).steps().getLast().toString(), e);
    }
  }

  private ExplainView explain(String query) throws IOException {
    Object[] words = (query + " icmp").split(" ", -1);
    return Json.convert(
        api.call("explain", "?from=%s&to=%s&port=%s".formatted(words)), ExplainView.class);
  }

  private String weft(int exitCode, String line) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    int actual = WeftMain.run(out, out, (line + " --socket " + lab.lab().socket(3)).split(" ", -1));
    assertThat(actual).as("%s: %s", line, text).isEqualTo(exitCode);
    return text.toString();
  }

  private void untilScreen(String regex) throws Exception {
    until(
        "top shows " + regex,
        () -> Pattern.compile(regex).matcher(tmux("capture-pane", "-p")).find());
  }

  private String tmux(String... args) throws IOException {
    ProcessBuilder builder =
        Programs.command("tmux", "-f", "/dev/null", "-S", lab.folder().resolve("tmux").toString());
    builder.command().addAll(List.of(args));
    return new String(
        builder.redirectErrorStream(true).start().getInputStream().readAllBytes(),
        StandardCharsets.UTF_8);
  }

  private ServerSocket listen(String address, int port) {
    try (NetworkNamespace namespace = in(db)) {
      return namespace.call(() -> new ServerSocket(port, 1024, InetAddress.ofLiteral(address)));
    }
  }

  private static NetworkNamespace in(Attached endpoint) {
    return NetworkNamespace.open(endpoint.netns());
  }

  private static AutoCloseable drop(Callable<NetworkNamespace> where, String family, String match)
      throws Exception {
    return fault(
        where,
        "nft 'table %s test { chain c { type filter hook forward priority 0; %s drop; }; }'"
            .formatted(family, match),
        "nft delete table " + family + " test");
  }

  private static AutoCloseable fault(Callable<NetworkNamespace> where, String inject, String undo)
      throws Exception {
    sh(where.call(), inject);
    return () -> sh(where.call(), undo);
  }

  private static void sh(NetworkNamespace namespace, String script) throws InterruptedException {
    try (namespace) {
      Process shell =
          namespace.call(() ->
              Programs.command("sh", "-ec", script)
                  .redirectError(ProcessBuilder.Redirect.INHERIT)
                  .start());
      assertThat(shell.waitFor()).as(script).isZero();
    }
  }
}
