package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.Families;
import io.weft.lab.Partition;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.DashboardView;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.lifecycle.AgentProgram;
import io.weft.node.testing.Dig;
import io.weft.node.testing.Requests;
import io.weft.security.token.JoinToken;
import io.weft.testing.Browser;
import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Follows one cluster through faults with the CLI, the log, Chromium and Prometheus, all on host 1.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MonitoringTest {
  private static final String SECRET = "hunter2-hunter2";
  private static final String MARKUP = "<i id=markup>x</i>";

  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private AcceptanceLab lab;
  private Prometheus prometheus;
  private Browser browser;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    Browser.require();
    Programs.require("dig");
    Prometheus.TOOLS.program("promtool");
    List<String> agent = new ArrayList<>(List.of("/usr/bin/env", "WEFT_ADMIN_BIND=0.0.0.0"));
    agent.addAll(WeftProcess.PROGRAM.agentPrefix());
    lab =
        opened(
            AcceptanceLab.up(
                3, Families.DUAL, new AgentProgram(agent, WeftProcess.PROGRAM.shortPrefix())));
    NetworkNamespace host1 = opened(lab.hostNamespace(1));
    prometheus = opened(new Prometheus(host1, directory, List.of(admin(1), admin(2), admin(3))));
    browser = opened(host1.call(Browser::new));

    lab.untilVoters(3);
    lab.createNetwork(1, "shop", "10.32.0.0/21");
    lab.createNetwork(1, "batch", "10.40.0.0/16");
    Attached db = lab.attach(1, "shop", "db", Map.of("app", "db", "db.password", SECRET));
    Attached web = lab.attach(2, "shop", "web-1", Map.of("app", "web"));
    lab.untilAllPing(
        List.of(db, web, lab.attach(3, "shop", "web-2", Map.of("app", "web", "version", MARKUP))));
    var rule =
        new PolicyRuleView(new TreeMap<>(Map.of("app", "web")), null, null, List.of("tcp/5432"));
    lab.client(1)
        .applyPolicy(
            Requests.policy(
                "db-from-web", "shop", new TreeMap<>(Map.of("app", "db")), List.of(rule)));
    // A ping can also time out before the policy is in force.
    until(
        "the policy denies pings",
        () ->
            !lab.pings(web, db)
                && lab.client(1).policies().denied().values().stream().anyMatch(n -> n > 0));
    Path worker = lab.lab().newEndpointNamespace();
    lab.client(1)
        .attach(
            new AttachRequest(
                "batch", worker.toString(), null, "worker", null, null, null, true, null, null));
    until("a name resolves", () -> Dig.query(worker, "worker.batch.weft").contains("10.40."));
    until("Prometheus is ready", prometheus::ready);
    browser.open(
        lab.client(1)
            .call("POST", "/v1/dashboard", null, DashboardView.class)
            .url()
            .replace("localhost", "127.0.0.1"));
  }

  @AfterAll
  void stop() throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }

  @Test
  @Order(1)
  void theDashboardShowsAHealthyCluster() throws Exception {
    browser.await("#health", "Healthy");
    browser.await("[data-zone=up]", "2 hosts.* ms RTT.*% loss.*bit/s");
    browser.await("#networks", "shop.*3 of 2,046");
    browser.await("#policies", "db-from-web.*tcp/5432 from app=web");
    browser.await("#policies .badge", "[1-9]");
    browser.await("#denials", "web-1 → db.*icmp");
    browser.screenshot("healthy");
    assertThat(browser.texts("#endpoints").getFirst()).contains(MARKUP).doesNotContain(SECRET);
    assertThat(browser.count("#markup")).isZero();

    browser.fill("#endpoint-search", "APP=web host2");
    browser.await("#endpoint-count", "1 of 4");
    assertThat(browser.texts("#endpoints b")).containsExactly("web-1");
    browser.fill("#endpoint-search", "");
    assertThat(prometheus.get("http://" + admin(2) + "/")).contains("only as localhost");
  }

  @Test
  @Order(2)
  void prometheusScrapesRemoteAgents() throws Exception {
    for (String query :
        List.of(
            "sum(weft_quorum) == 3",
            "sum(weft_raft_leader) == 1",
            "count(weft_raft_leader_changes_total > 0) == 3",
            "weft_addresses_free{network='shop'} == 2043",
            "weft_dns_queries_total{result='local'} > 0",
            "weft_raft_commit_duration_seconds_sum > 0",
            "count(weft_raft_fsync_duration_seconds_sum > 0) == 3",
            "count(weft_certificate_expiry_timestamp_seconds > time()) == 6",
            "process_resident_memory_bytes > 1e7",
            "process_max_fds > process_open_fds")) {
      awaitSeries(query);
    }
    assertThat(prometheus.query("ALERTS{alertstate='firing'}")).isEmpty();
  }

  @Test
  @Order(3)
  void bothSidesReportAPartition() throws Exception {
    lab.lab().partition(Partition.parse("1,2/3", false, 3));

    browser.await("[data-zone=unreachable]", "host3");
    browser.await("#warnings", "quorum-at-risk");
    browser.await("#events", "member-failed");
    browser.screenshot("partition-light");
    browser.scheme("dark");
    browser.screenshot("partition-dark");
    awaitLog(3, "WARN .*code=no-quorum");
    awaitLog(3, "WARN .*code=isolated");
    assertThat(lab.weft(3, "status").out())
        .containsPattern("health +fail")
        .contains("0 of 2 up, 2 down", "LOST, 1 of 3 voters reachable", "fail  no-quorum");
    assertThat(log(3)).containsPattern("WARN .*event=member-failed").doesNotContain("RaftServer");
  }

  @Test
  @Order(4)
  void doctorFailsWhenTunnelsAreDeadAlthoughGossipWorks() throws Exception {
    // Path probes (SPI 0) still pass, or the tunnel would move to the TLS link.
    lab.nftOnWire(
        "add table inet esp_block; add chain inet esp_block c { type filter hook forward priority 0; };"
            + " add rule inet esp_block c udp dport 7942 @th,64,32 != 0 drop; add rule inet esp_block c meta l4proto 50 drop");

    browser.await("[data-zone=down]", "host2");
    awaitLog(1, "WARN .*code=tunnels-down");
    Outcome doctor = onHost(1, "doctor");
    assertThat(doctor.out())
        .containsPattern("tunnels-down +fail +.*host2")
        .containsPattern("hosts-unreachable +warn +.*host3")
        .contains("although gossip works: allow");
    assertThat(doctor.code()).isEqualTo(1);

    lab.nftOnWire("add rule inet esp_block c udp dport 7942 drop");
    browser.await("[data-zone=indirect]", "over TLS.*host2");
    awaitSeries("weft_tunnel_paths{path='tls'} == 1");
    browser.screenshot("indirect");
    lab.nftOnWire("delete table inet esp_block");
  }

  @Test
  @Order(5)
  void theSupportBundleHoldsTheProblemAndNoSecret(@TempDir Path directory) throws Exception {
    String token = lab.client(1).createToken(new TokenRequest(600_000, 1, null, null)).token();
    lab.attach(1, "shop", "job", Map.of("name", SECRET, "app", token));
    assertThat(lab.weft(1, "event", "deploy", SECRET).code()).isZero();
    Path file = directory.resolve("report.zip");

    Outcome report = onHost(1, "report", file.toString());

    assertThat(report.code()).as(report.err()).isZero();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    Map<String, String> files = unzip(file);
    assertThat(files.get("doctor.json")).contains("hosts-unreachable");
    assertThat(files.get("agent/log.txt")).contains("event=member-failed");
    assertThat(files.get("agent/endpoints.json"))
        .contains("\"app\" : \"web\"", "\"name\" : \"[redacted]\"");
    assertThat(files.get("agent/events.json")).contains("deploy");
    assertThat(files).containsKeys("agent/metrics.txt", "agent/ipam.json", "host/routes.txt");
    String key = Files.readAllLines(lab.data(1).resolve("identity/key.pem")).get(1);
    files.forEach((name, text) ->
        assertThat(text)
            .as(name)
            .doesNotContain(SECRET, JoinToken.parse(token).secret(), key, "PRIVATE KEY"));
  }

  @Test
  @Order(6)
  void thePartitionFiresAnAlertAndEveryShippedQueryWorks() throws Exception {
    String metrics = prometheus.get("http://" + admin(1) + "/metrics");
    assertThat(Prometheus.lint(metrics)).isEmpty();
    assertThat(metrics).doesNotContainPattern("(?m)^# HELP \\S+ *$");

    awaitSeries("ALERTS{alertname='WeftHostUnreachable', alertstate='firing'}");
    JsonNode rules = prometheus.api("rules");
    assertThat(rules.findValuesAsString("health")).containsOnly("ok");
    // A rule on a mistyped metric would be healthy and never fire.
    Matcher name =
        Pattern.compile("weft_\\w+").matcher(rules.findValuesAsString("query").toString());
    while (name.find()) {
      awaitSeries(name.group());
    }
    List<String> panels =
        new ObjectMapper()
            .readTree(Prometheus.SHIPPED.resolve("grafana.json").toFile())
            .findValuesAsString("expr");
    assertThat(panels).isNotEmpty();
    for (String query : panels) {
      awaitSeries(
          query
              .replace("$job", "weft")
              .replace("$instance", ".*")
              .replace("$__rate_interval", "5m"));
    }
  }

  @Test
  @Order(7)
  void theWarningsEndWithThePartition() throws Exception {
    lab.lab().heal();

    browser.await("#summary", "3 / 3.*2 / 2");
    awaitLog(3, "INFO .*problem-resolved code=no-quorum");
    awaitSeries("absent(ALERTS{alertname='WeftHostUnreachable'})");
    awaitSeries("absent(weft_warning{code='hosts-unreachable'})");
    browser.await("#health", "Healthy");
    assertThat(browser.errors()).isEmpty();
  }

  private <T extends AutoCloseable> T opened(T resource) {
    open.push(resource);
    return resource;
  }

  private String admin(int host) {
    return lab.client(host).status().address().replace(":7940", ":7941");
  }

  private Outcome onHost(int host, String... args) throws Exception {
    List<String> all = new ArrayList<>(List.of(args));
    all.addAll(List.of("--config", lab.config(host).toString()));
    try (NetworkNamespace namespace = lab.hostNamespace(host)) {
      return namespace.call(() -> lab.weft(host, all.toArray(String[]::new)));
    }
  }

  private void awaitSeries(String query) throws Exception {
    until(query, () -> !prometheus.query(query).isEmpty());
  }

  private String log(int host) {
    return String.join("\n", lab.lab().lastLines(host, 1_000));
  }

  private void awaitLog(int host, String pattern) throws Exception {
    until(pattern, () -> Pattern.compile(pattern).matcher(log(host)).find());
  }

  private static Map<String, String> unzip(Path file) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (ZipFile zip = new ZipFile(file.toFile())) {
      for (var entry : zip.stream().toList()) {
        files.put(
            entry.getName().replace("weft-report/", ""),
            new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    return files;
  }
}
