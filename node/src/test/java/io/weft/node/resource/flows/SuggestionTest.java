package io.weft.node.resource.flows;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.hostnet.flow.FlowSample.Arrival;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.node.api.Json;
import io.weft.node.api.view.FlowView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.api.view.WorkloadFlowView;
import io.weft.node.api.view.WorkloadFlowsView;
import io.weft.node.api.view.WorkloadView;
import io.weft.node.input.PolicyViews;
import io.weft.overlay.policy.Party;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.Scope;
import io.weft.overlay.registry.codec.EncodedPolicy;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.vxlan.desired.PortRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** From observed connections to policies, checked with the evaluator. */
class SuggestionTest {
  private static final Network BLUE =
      new Network(
          "blue",
          "id",
          1,
          IpPrefix.parseSubnet("10.1.0.0/16"),
          null,
          1400,
          24,
          0,
          null,
          NetworkKind.OVERLAY);
  private static final long NOW = 100_000;

  private final FlowHistory history = new FlowHistory();
  private final List<Party> running = new ArrayList<>();
  private boolean domains;

  private Party endpoint(Map<String, String> labels) {
    int n = running.size() + 1;
    running.add(
        Party.of(
            new EndpointRecord(
                "%032x".formatted(n),
                "e" + n,
                "id",
                1,
                List.of(BLUE.subnet().base().plus(n).toInetAddress()),
                MacAddress.parse("02:00:00:00:00:01"),
                new TreeMap<>(labels),
                0)));
    return running.getLast();
  }

  private static Connection tcp(Party from, Party to, int port) {
    return new Connection("blue", from, to, 6, PortRange.parse("tcp/" + port), false);
  }

  private WorkloadFlowsView report(long sinceMillis, PolicyIndex policies) {
    return history.report(
        new FlowQuery("blue", sinceMillis, List.of(), false, false, domains), policies, NOW);
  }

  private PolicyIndex suggested(boolean egress, boolean audit, PolicyIndex current) {
    List<WorkloadView> workloads =
        running.stream().map(p -> WorkloadViews.of(p, List.of())).toList();
    PolicyIndex index = PolicyIndex.EMPTY;
    for (PolicyView view :
        new PolicySuggester(BLUE, egress, current)
            .suggest(report(0, current), workloads)
            .policies()) {
      Policy policy = PolicyViews.policy(view).withAudit(audit);
      assertThat(PolicyCommands.defect(policy)).isEmpty();
      index = index.with(EncodedPolicy.of(policy));
    }
    return index;
  }

  private static Connection published(Party client, Party to, int port, Arrival arrival) {
    return new Connection(
        "blue", client, to, 6, PortRange.parse("tcp/" + port), false, List.of(), arrival);
  }

  @Test
  void aPublishedPortKeepsItsFewClientsAndAPublicOneKeepsEveryone() {
    Party db = endpoint(Map.of("app", "db"));
    Connection office = published(outside(1), db, 5432, Arrival.PUBLISHED);
    Connection proxied =
        published(outside(250).as(Party.Role.HIDDEN_HOST), db, 5432, Arrival.PROXIED);
    history.add(office, true, false, NOW);
    history.add(proxied, true, false, NOW);
    for (int client = 1; client <= 200; client++) {
      history.add(published(outside(client), db, 80, Arrival.PUBLISHED), true, false, NOW);
    }
    assertThat(report(0, PolicyIndex.EMPTY).flows()).hasSize(2 + FlowHistory.MAX_CLIENTS + 1);

    PolicyIndex policies = suggested(false, false, PolicyIndex.EMPTY);
    Connection stranger = published(outside(201), db, 5432, Arrival.PUBLISHED);
    assertThat(office.enforced(policies).allowed()).isTrue();
    assertThat(stranger.enforced(policies).allowed()).isFalse();
    assertThat(proxied.enforced(policies).text()).contains("allowed", "peers: host");
    assertThat(published(outside(201), db, 80, Arrival.PROXIED).enforced(policies).allowed())
        .isTrue();
    assertThat(stranger.wouldDeny(suggested(false, true, PolicyIndex.EMPTY))).isNotEmpty();
  }

  @Test
  void domainSuggestionsReject() {
    domains = true;
    Party job = endpoint(Map.of("app", "job"));
    visit(job, "example.com", "198.18.0.1");
    var suggester = new PolicySuggester(BLUE, true, PolicyIndex.EMPTY);
    PolicyView sites =
        suggester.suggest(report(0, PolicyIndex.EMPTY), List.of()).policies().getFirst();
    assertThat(PolicyViews.policy(sites).reject()).isTrue();
  }

  @Test
  void exactlyTheObservedFlowsAreAllowedAndAuditModePredictsIt() {
    List.of(
            Map.of("app", "shop"),
            Map.of("app", "shop", "tier", "db"),
            Map.of("app", "a_b"),
            Map.of("app", "A.B"),
            Map.<String, String>of())
        .forEach(this::endpoint);
    Map<Connection, Boolean> expected = new LinkedHashMap<>();
    for (Party from : running) {
      for (Party to : running) {
        for (int port = 1; port <= 3 && !from.equals(to); port++) {
          expected.put(tcp(from, to, port), expected.size() % 7 < 2);
        }
      }
    }
    expected.forEach((flow, passed) -> history.add(flow, passed, false, NOW));
    for (boolean egress : List.of(false, true)) {
      PolicyIndex enforced = suggested(egress, false, PolicyIndex.EMPTY);
      PolicyIndex audited = suggested(egress, true, PolicyIndex.EMPTY);
      expected.forEach((flow, passed) -> {
        assertThat(flow.enforced(enforced).allowed()).as("%s", flow).isEqualTo(passed);
        assertThat(flow.enforced(audited).allowed()).isTrue();
        assertThat(flow.wouldDeny(audited).isEmpty()).isEqualTo(passed);
      });
    }
  }

  @Test
  void aWorkloadWithManyPeersAndPortsIsSplitToFitTheRegistry() {
    Party db = endpoint(Map.of("app", "db"));
    Party web = endpoint(Map.of("app", "web"));
    List<Connection> flows =
        IntStream.rangeClosed(1, 40)
            .boxed()
            .flatMap(n -> Stream.of(tcp(web, db, n), tcp(endpoint(Map.of("app", "c" + n)), db, 80)))
            .toList();
    flows.forEach(flow -> history.add(flow, true, false, NOW));
    PolicyIndex policies = suggested(false, false, PolicyIndex.EMPTY);
    assertThat(policies.all().map(Policy::name))
        .containsExactly("blue-db", "blue-db-2", "blue-default-deny", "blue-tests");
    assertThat(flows).allMatch(flow -> flow.enforced(policies).allowed());
  }

  @Test
  void aFlowThatWasClosedSinceIsNotReopened() {
    history.add(
        tcp(endpoint(Map.of("app", "web")), endpoint(Map.of("app", "db")), 22), true, false, NOW);
    PolicyIndex closed =
        PolicyIndex.EMPTY.with(
            EncodedPolicy.of(new Policy("closed", "blue", LabelSelector.ALL, List.of())));
    assertThat(suggested(false, false, closed).all()).isEmpty();
  }

  @Test
  void aFlowKeepsItsOutcomeAndTimeWhenThePoliciesChange() {
    Connection ssh = tcp(endpoint(Map.of("app", "web")), endpoint(Map.of("app", "db")), 22);
    PolicyIndex closed =
        PolicyIndex.EMPTY.with(
            EncodedPolicy.of(new Policy("closed", "blue", LabelSelector.ALL, List.of())));
    history.add(ssh, true, false, 1);
    history.add(
        ssh,
        new FlowView(
            0,
            "",
            "blue",
            "",
            "",
            "",
            "",
            "tcp/22",
            "denied",
            "ingress",
            List.of("old"),
            List.of(),
            "why"),
        2);
    Function<WorkloadFlowView, String> row =
        f -> "%s|%s|%d".formatted(f.outcome(), f.policyText(), f.lastSeenMillis());
    assertThat(report(0, closed).flows())
        .map(row)
        .containsExactly("allowed|now blocked by closed|1", "denied|old|2");
    assertThat(report(0, PolicyIndex.EMPTY).flows())
        .map(row)
        .containsExactly("allowed||1", "denied|old (since lifted)|2");
    assertThat(report(0, PolicyIndex.EMPTY).flows().getLast().reason()).isEqualTo("why");
  }

  private static Party outside(int n) {
    return new Party(IpAddress.parse("198.18.0.0").plus(n), null);
  }

  @Test
  void aPublishedPortKeepsItsAllowlist() {
    Party web = endpoint(Map.of("app", "web"));
    history.add(
        new Connection("blue", outside(1), web, 6, PortRange.parse("tcp/80"), true),
        true,
        false,
        NOW);
    Policy office =
        new Policy(
            "office",
            "blue",
            LabelSelector.ALL,
            List.of(Policy.Rule.of(null, IpPrefix.parseSubnet("198.18.0.0/24"), List.of())));
    PolicyIndex policies =
        suggested(false, false, PolicyIndex.EMPTY.with(EncodedPolicy.of(office)));
    assertThat(tcp(outside(2), web, 80).enforced(policies).allowed()).isTrue();
    assertThat(tcp(outside(256), web, 80).enforced(policies).allowed()).isFalse();
    assertThat(
            tcp(outside(256), web, 80)
                .enforced(suggested(false, false, PolicyIndex.EMPTY))
                .allowed())
        .isTrue();
  }

  @Test
  void aWorkersReportOpensOnlyWorkloadsInItsScope() {
    Party job = endpoint(Map.of("app", "job"));
    Party db = endpoint(Map.of("app", "db"));
    Party bare = endpoint(Map.of());
    Stream.of(tcp(db, job, 1), tcp(job, db, 2), tcp(bare, db, 3), tcp(job, bare, 4))
        .forEach(flow -> history.add(flow, true, false, NOW));
    MergedFlows merged = new MergedFlows(new FlowQuery(null, 0, List.of(), false, false, domains));
    merged.add(
        "worker",
        new Scope(List.of(), Map.of(), List.of("app=job"), List.of()),
        report(0, PolicyIndex.EMPTY));
    assertThat(merged.view().flows()).map(WorkloadFlowView::port).containsExactly("tcp/1");
    assertThat(merged.view().gaps()).singleElement().asString().contains("outside its scope");
  }

  @Test
  void largeLabelsFillTheHistorySooner() {
    Party large = endpoint(Map.of("a", "x".repeat(FlowTable.MAX_LABEL_CHARS / 1_024 - 1)));
    Party bare = endpoint(Map.of());
    IntStream.range(0, 2_048)
        .forEach(n -> history.add(tcp(large, bare, 1 + n % 1_024), true, false, NOW));
    assertThat(report(0, PolicyIndex.EMPTY).gaps()).isEmpty();

    history.add(tcp(large, bare, 2_000), true, false, NOW);
    assertThat(report(0, PolicyIndex.EMPTY).flows()).hasSize(1_024);
    assertThat(report(0, PolicyIndex.EMPTY).gaps()).singleElement().asString().contains("full");
  }

  @Test
  @Tag("ci")
  void theHistoryIsBoundedAndReportsWhatItDropped() {
    Party db = endpoint(Map.of("app", "db"));
    history.add(tcp(endpoint(Map.of("app", "web")), db, 5432), true, false, NOW - 9_000);
    Party scanner = endpoint(Map.of("app", "scanner"));
    IntStream.rangeClosed(1, 2 * FlowHistory.MAX_DENIED)
        .forEach(port -> history.add(tcp(db, scanner, port), false, false, NOW));
    IntStream.rangeClosed(0, FlowHistory.MAX_PASSED)
        .forEach(n -> history.add(tcp(scanner, outside(n), 443), true, false, NOW));
    assertThat(report(0, PolicyIndex.EMPTY).gaps()).isEmpty();

    IntStream.rangeClosed(1, FlowHistory.MAX_PASSED)
        .forEach(port -> history.add(tcp(scanner, db, port), true, false, NOW));
    WorkloadFlowsView full = report(0, PolicyIndex.EMPTY);
    assertThat(full.flows()).hasSize(2 * FlowHistory.MAX_PASSED + FlowHistory.MAX_DENIED);
    assertThat(full.gaps())
        .containsExactly("the history is full and dropped flows last seen 9s ago");
    assertThat(report(8_000, PolicyIndex.EMPTY).gaps()).isEmpty();
  }

  private Connection visit(Party from, String name, String address) {
    Connection flow = tcp(from, new Party(IpAddress.parse(address), null), 443).named(name);
    history.add(flow, true, false, NOW);
    return flow;
  }

  @Test
  void aRotatingNameIsOneRowAndSurvivesAFloodOfLookups() {
    domains = true;
    Party job = endpoint(Map.of("app", "job"));
    history.add(tcp(job, outside(0), 22), false, false, NOW);
    for (int n = 0; n <= FlowHistory.MAX_PASSED; n++) {
      visit(job, "pool.example", outside(n).name());
      history.add(Connection.lookup("blue", job, n + ".example"), false, false, NOW);
      history.add(Connection.failedLookup("blue", job, n + ".invalid"), true, false, NOW);
    }
    WorkloadFlowsView report = report(0, PolicyIndex.EMPTY);
    assertThat(report.gaps()).isEmpty();
    assertThat(report.flows())
        .hasSize(2 + FlowHistory.MAX_LOOKUPS)
        .filteredOn(flow -> !flow.lookup())
        .map(flow -> flow.to().name())
        .containsExactly("pool.example", "198.18.0.0");
    assertThat(suggested(true, false, PolicyIndex.EMPTY).all().flatMap(Policy::rules))
        .map(Policy.Rule::peersText)
        .containsExactly("all endpoints", "pool.example");
  }

  @Test
  void domainRulesOpenOnlyLiteralNamesAndObservedPrivateAddresses() {
    domains = true;
    Party job = endpoint(Map.of("app", "job"));
    Connection git = visit(job, "git.example", "10.9.0.1");
    Stream.of("*.com", "a\nb: c", "1.2.3.4").forEach(name -> visit(job, name, "198.18.0.1"));
    visit(job, "rebound.example", "169.254.0.9");
    history.add(tcp(job, outside(53), 53), true, false, NOW);
    PolicyIndex audited = suggested(true, true, PolicyIndex.EMPTY);
    assertThat(audited.all().flatMap(Policy::rules))
        .map(Policy.Rule::peersText)
        .containsExactly("all endpoints", "git.example, private [10.9.0.1/32]");
    assertThat(git.wouldDeny(audited)).isEmpty();
    assertThat(visit(job, "git.example", "10.9.0.2").wouldDeny(audited)).isNotEmpty();
    assertThat(Connection.lookup("blue", job, "git.example").wouldDeny(audited)).isEmpty();
    assertThat(Connection.lookup("blue", job, "a.com").wouldDeny(audited))
        .containsExactly("blue-default-deny", "blue-job");
  }

  @Test
  void manyLongNamesAreSplitToFitTheRegistry() {
    domains = true;
    Party job = endpoint(Map.of("app", "j".repeat(60)));
    List<Connection> flows =
        IntStream.range(0, 100)
            .mapToObj(n -> visit(job, n + ".abcdefghi".repeat(25), "198.18.0.1"))
            .toList();
    PolicyIndex policies = suggested(true, false, PolicyIndex.EMPTY);
    assertThat(flows).allMatch(flow -> flow.enforced(policies).allowed());
  }

  @Test
  void aReportHasNamesOnlyOnRequest() throws Exception {
    Party job = endpoint(Map.of("app", "job"));
    visit(job, "a.example", "198.18.0.1");
    history.add(Connection.lookup("blue", job, "b.example"), false, false, NOW);
    FlowQuery query = new FlowQuery(null, 0, List.of(), true, true, false);
    byte[] addresses = Json.bytes(history.report(query, PolicyIndex.EMPTY, NOW));
    assertThat(new String(addresses, StandardCharsets.UTF_8)).doesNotContain("example", "domain");

    domains = true;
    MergedFlows merged = new MergedFlows(new FlowQuery(null, 0, List.of(), true, true, true));
    for (byte[] report : List.of(addresses, Json.bytes(report(0, PolicyIndex.EMPTY)))) {
      merged.add(
          "host",
          new Scope(List.of(), Map.of(), List.of("app=job"), List.of()),
          Json.answer(report, WorkloadFlowsView.class));
    }
    assertThat(merged.view().flows())
        .map(flow -> flow.to().name())
        .containsExactly("198.18.0.1", "a.example", "b.example");
  }

  @Test
  void aNameThatWasOnlyLookedUpResolvesButOpensNoUsefulPort() {
    domains = true;
    Party job = endpoint(Map.of("app", "job"));
    Connection lookup = Connection.lookup("blue", job, "_http._tcp.a.example");
    history.add(lookup, true, false, NOW);
    history.add(Connection.failedLookup("blue", job, "a.example.corp"), true, false, NOW);
    PolicyIndex policies = suggested(true, false, PolicyIndex.EMPTY);
    assertThat(lookup.enforced(policies).allowed()).isTrue();
    assertThat(tcp(job, outside(1), 443).named(lookup.to().name()).enforced(policies).allowed())
        .isFalse();
    assertThat(report(0, suggested(true, true, PolicyIndex.EMPTY)).flows())
        .map(flow -> flow.to().name() + " " + flow.verdict())
        .containsExactly("_http._tcp.a.example allowed", "a.example.corp (unresolved) would-deny");

    IntStream.range(0, FlowHistory.MAX_PASSED)
        .forEach(
            n -> history.add(Connection.lookup("blue", job, n + ".example"), true, false, NOW));
    assertThat(report(0, PolicyIndex.EMPTY).gaps())
        .singleElement()
        .asString()
        .contains("dropped lookups");
  }

  @Test
  void pingAndTheNextRunOfAnUnlabelledClientAreAllowed() {
    Party db = endpoint(Map.of("app", "db"));
    Party web = endpoint(Map.of("app", "web"));
    Connection ping = new Connection("blue", web, db, 1, PortRange.parse("icmp"), false);
    history.add(ping, true, false, NOW);
    history.add(tcp(endpoint(Map.of()), db, 5432), true, false, NOW);
    for (boolean egress : List.of(false, true)) {
      PolicyIndex policies = suggested(egress, false, PolicyIndex.EMPTY);
      assertThat(
              Stream.of(
                  ping,
                  tcp(endpoint(Map.of()), db, 5432),
                  tcp(web, db, 5432),
                  tcp(db, outside(1), 80)))
          .map(flow -> flow.enforced(policies).allowed())
          .containsExactly(true, true, false, !egress);
    }
  }

  @Test
  void flowsThatTheSuggestionWouldBreakMakeItIncomplete() {
    domains = true;
    Party job = endpoint(Map.of("app", "job"));
    history.add(tcp(job, outside(1), 53), true, false, NOW);
    history.add(new Connection("blue", job, outside(2), 47, null, false), true, false, NOW);
    assertThat(
            new PolicySuggester(BLUE, true, PolicyIndex.EMPTY)
                .suggest(report(0, PolicyIndex.EMPTY), List.of())
                .gaps())
        .satisfiesExactly(
            gap -> assertThat(gap).contains("DNS server"),
            gap -> assertThat(gap).contains("ip/47"));
  }

  @Test
  void namesAndReceiversWithoutARuleMakeItIncomplete() {
    domains = true;
    Party job = endpoint(Map.of("app", "job"));
    visit(job, "*.example", "198.18.0.1");
    visit(job, "rebound.example", "169.254.0.9");
    Party group = new Party(IpAddress.parse("239.1.1.1"), null);
    history.add(
        new Connection("blue", job, group, 17, PortRange.parse("udp/5000"), false),
        true,
        false,
        NOW);
    var suggester = new PolicySuggester(BLUE, true, PolicyIndex.EMPTY);
    assertThat(String.join("\n", suggester.suggest(report(0, PolicyIndex.EMPTY), List.of()).gaps()))
        .contains("not a host name", "link-local", "unknown receivers");
  }

  @Test
  void queriesThatTheResolverAnswersForAPublicServerPassTheAudit() {
    domains = true;
    Party job = endpoint(Map.of("app", "job"));
    visit(job, "a.example", "198.18.0.1");
    PolicyIndex audited = suggested(true, true, PolicyIndex.EMPTY);
    Connection query = tcp(job, outside(8), 53);
    assertThat(query.wouldDeny(audited)).isEmpty();
    assertThat(query.enforced(suggested(true, false, PolicyIndex.EMPTY)).text())
        .startsWith("answered by Weft's resolver");

    Party other = endpoint(Map.of("app", "other"));
    Connection internal = tcp(job, new Party(IpAddress.parse("10.9.0.2"), null), 53);
    assertThat(
            List.of(
                internal,
                tcp(job, outside(8), 853),
                tcp(job, other, 53),
                tcp(other, outside(8), 53)))
        .noneMatch(flow -> flow.wouldDeny(audited).isEmpty());
    assertThat(internal.cause(audited)).contains("Weft's resolver");
  }
}
