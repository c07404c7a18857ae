package io.weft.node.dns.pipeline;

import static io.weft.node.dns.pipeline.VirtualNetwork.FORGED;
import static io.weft.node.dns.pipeline.VirtualNetwork.GENUINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.node.dns.pipeline.VirtualNetwork.Fault;
import io.weft.node.dns.pipeline.VirtualNetwork.Sent;
import io.weft.node.dns.rules.ClientRules;
import io.weft.node.dns.upstream.Upstream;
import io.weft.node.dns.upstream.Verifiers;
import io.weft.node.dns.wire.Answer;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.Response;
import io.weft.overlay.dns.CustomNames;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.dns.Preferences;
import io.weft.overlay.dns.Zone;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.Policy;
import io.weft.security.identity.NodeId;
import io.weft.testing.Tries;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Properties of the pipeline under timeouts, truncation and errors. */
final class PipelineTest {
  private static final int SEEDS = Tries.of(1_000);
  private static final int A = 1;
  private static final int AAAA = 28;
  private static final InetAddress DB = InetAddress.ofLiteral("10.1.0.1");
  private static final List<Upstream> ENGINE = List.of(Upstream.ENGINE);
  private static final List<Upstream> PUBLIC = List.of(server("192.0.2.1"), server("192.0.2.2"));
  private static final EgressRules RULES =
      new EgressRules(
          List.of(
              Policy.Rule.ofDomains(
                  List.of("*.site.test", "*.corp.test", "*.lan.test"), List.of(), List.of())));
  private static final List<String> NAMES =
      List.of(
          "db",
          "www.site.test",
          "other.test",
          "a.corp.test",
          "alias.corp.test",
          "loop.corp.test",
          "link",
          "x.lan.test");
  private static final Zone ZONE = zone();

  private enum Policies {
    NONE,
    AUDITED,
    ENFORCED
  }

  private VirtualNetwork network;
  private DnsStats stats;
  private Pipeline pipeline;
  private ClaimVerifier verifier;
  private Scope scope;

  @Test
  void everyQueryGetsOneResponseAndLeavesNothingOpen() {
    forEachSeed(() -> {
      select(
          network.pick(List.of(Policies.values())),
          network.pick(List.of(Scope.EngineNames.values())));
      List<Query> queries = Stream.generate(this::anyQuery).limit(4).toList();
      var responses = queries.stream().map(this::send).toList();
      network.run();
      for (int i = 0; i < queries.size(); i++) {
        assertThat(responses.get(i)).isCompleted();
        assertThat(Response.read(queries.get(i), responses.get(i).join().message())).isNotNull();
      }
      assertThat(Stream.of(DnsStats.Result.values()).mapToLong(stats::count).sum()).isEqualTo(4);
      assertThat(network.sent).allMatch(sent -> sent.outcome().isDone());
    });
  }

  @Test
  void withoutADomainRuleDockerGetsTheQueryOnceAndItsResponseIsNotDelayed() {
    forEachSeed(() -> {
      Query query = query(network.pick(List.of("www.Site.test", "other.test")), A);
      var sentAt = send(query).thenApply(response -> Map.entry(response, network.millis));
      network.run();
      assertThat(network.sent).hasSize(1);
      Sent only = network.sent.getFirst();
      assertThat(only.server()).isEqualTo(Upstream.ENGINE);
      assertThat(only.query().forwarded()).isEqualTo(query.message());
      assertThat(sentAt.join().getKey().message())
          .isEqualTo(only.outcome().join().orFailure(query).message());
      assertThat(sentAt.join().getValue()).isEqualTo(network.lastOutcomeMillis);
    });
  }

  @Test
  void aForgedAnswerNeverBecomesAGrant() {
    forEachSeed(() -> {
      for (Policies policies : Policies.values()) {
        select(policies, Scope.EngineNames.KNOWN);
        var verified = verifier.verify();
        Stream.generate(this::anyQuery)
            .limit(3)
            .forEach(query -> {
              var _ = send(query);
            });
        network.run();
        assertThat(verified).isCompleted();
      }
      assertThat(network.granted).noneMatch(grant -> grant.endsWith(FORGED.getHostAddress()));
    });
  }

  @Test
  void underDomainRulesOnlyAllowedNamesLeaveAndTheirAddressesOpenFirst() {
    forEachSeed(() -> {
      select(Policies.ENFORCED, Scope.EngineNames.KNOWN);
      Query query = anyQuery();
      var closed =
          send(query)
              .thenApply(response ->
                  Stream.ofNullable(reread(query, response).answer())
                      .anyMatch(answer ->
                          answer.addresses().contains(GENUINE) && network.opened.isEmpty()));
      network.run();
      assertThat(closed).isCompletedWithValue(false);
      assertThat(network.sent)
          .allMatch(
              sent -> RULES.allows(sent.query().hostName()) || RULES.allows(query.hostName()));
    });
  }

  @Test
  void aForwardedZonesNamesReachOnlyItsServers() {
    forEachSeed(() -> {
      select(network.pick(List.of(Policies.values())), Scope.EngineNames.KNOWN);
      lookUp(anyQuery());
      assertThat(network.sent)
          .filteredOn(sent -> sent.query().hostName().endsWith(".corp.test"))
          .allMatch(sent -> sent.server().server().getPort() == 5353);
    });
  }

  @Test
  void theZoneDoesNotAnswerForDockerUnlessDockerWasQueried() {
    forEachSeed(() -> {
      select(Policies.NONE, Scope.EngineNames.PARTIAL);
      Response response = lookUp(query("db", A));
      assertThat(response.is(DnsResponseCode.SERVFAIL))
          .isEqualTo(network.sent.getFirst().fault() == Fault.NO_SOCKET);
    });
  }

  @Test
  void aProbeThatWasNotSentDoesNotShowThatDockerIsAlive() {
    start(0);
    select(Policies.NONE, Scope.EngineNames.PARTIAL);
    network.faults = () -> network.sent.isEmpty() ? Fault.SILENT : Fault.NO_SOCKET;
    var respondedAt = send(query("db", A)).thenApply(_ -> network.millis);
    network.run();
    assertThat(respondedAt).isCompletedWithValue(10_000L);
  }

  @Test
  void aRuleVerifiesOnlyTheClaimsThatItMentionsAndOnlyOnce() {
    start(0);
    network.faults = () -> Fault.NONE;
    network.aliases.put("www.site.test", "cdn.test");
    network.claimed.put("www.site.test", List.of(GENUINE));
    network.claimed.put("other.test", List.of(GENUINE));
    for (Policies policies : Policies.values()) {
      select(policies, Scope.EngineNames.KNOWN);
      var _ = verifier.verify();
      network.run();
      assertThat(network.sent)
          .extracting(sent -> sent.query().hostName())
          .isEqualTo(policies == Policies.NONE ? List.of() : List.of("www.site.test", "cdn.test"));
    }
    assertThat(network.granted).contains("www.site.test 198.51.100.10");
  }

  @Test
  void aClaimForAPrivateAliasIsVerifiedThroughItsZoneAndDespiteADeadServer() {
    start(0);
    network.faults = () -> network.sent.size() == 1 ? Fault.SILENT : Fault.NONE;
    network.claimed.put("alias.corp.test", List.of(GENUINE));
    select(Policies.ENFORCED, Scope.EngineNames.KNOWN);
    var verifiedAt = verifier.verify().thenApply(_ -> network.millis);
    network.run();
    assertThat(verifiedAt.join()).isLessThan(2_000);
    assertThat(network.granted).contains("alias.corp.test 198.51.100.10");
    assertThat(network.sent)
        .filteredOn(sent -> PUBLIC.contains(sent.server()))
        .allMatch(sent -> sent.query().hostName().equals("lb.cloud.test"));
  }

  @Test
  void aHostLocalNameGoesToDockerOnlyWhileItBoots() {
    start(0);
    network.faults = () -> Fault.NONE;
    assertThat(lookUp(query("cache", A)).code()).isEqualTo(DnsResponseCode.NXDOMAIN);
    assertThat(network.sent).isEmpty();
    select(Policies.NONE, Scope.EngineNames.PENDING);
    assertThat(lookUp(query("cache", A)).answer().addresses()).as("an upstream's answer").isEmpty();
    assertThat(network.sent).extracting(Sent::server).containsOnly(Upstream.ENGINE);
  }

  @Test
  void aCnameThatLeavesAForwardedZoneIsFollowedUnderItsOwnRule() {
    start(0);
    network.faults = () -> Fault.NONE;
    network.recursive = false;
    select(Policies.ENFORCED, Scope.EngineNames.KNOWN);
    Answer answer = lookUp(query("Alias.corp.test", A)).answer();
    assertThat(answer.aliases()).containsExactly("lb.cloud.test");
    assertThat(answer.addresses()).containsExactly(GENUINE);
    assertThat(network.granted).containsExactly("alias.corp.test 198.51.100.10");
    assertThat(lookUp(query("loop.corp.test", A)).code()).isEqualTo(DnsResponseCode.SERVFAIL);
  }

  @Test
  void aForgeableCnameLendsItsRuleToNoTarget() {
    start(0);
    network.faults = () -> Fault.NONE;
    network.aliases.put("x.lan.test", "evil.test");
    select(Policies.ENFORCED, Scope.EngineNames.KNOWN);
    assertThat(lookUp(query("x.lan.test", A)).answer().addresses()).isEmpty();
    assertThat(network.sent).hasSize(1);
  }

  @Test
  void aRecursiveServersChainStaysIfItsTargetIsUnknownElsewhere() {
    start(0);
    network.faults = () -> network.sent.isEmpty() ? Fault.NONE : Fault.REFUSED;
    Response response = lookUp(query("alias.corp.test", AAAA));
    assertThat(response.code()).isEqualTo(DnsResponseCode.NOERROR);
    assertThat(response.answer().aliases()).containsExactly("lb.cloud.test");
  }

  private void forEachSeed(Runnable property) {
    for (int seed = 0; seed < SEEDS; seed++) {
      start(seed);
      network.recursive = seed % 2 == 0;
      try {
        property.run();
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private void start(int seed) {
    network = new VirtualNetwork(seed);
    network.aliases.putAll(
        Map.of("alias.corp.test", "lb.cloud.test", "loop.corp.test", "loop.corp.test"));
    stats = new DnsStats();
    pipeline = new Pipeline(network, () -> scope, network, stats, false);
    verifier = new ClaimVerifier(network, () -> scope, network);
    select(Policies.NONE, Scope.EngineNames.KNOWN);
  }

  private void select(Policies policies, Scope.EngineNames names) {
    boolean enforced = policies == Policies.ENFORCED;
    var rules =
        new ClientRules(
            List.of("job"),
            enforced ? RULES : EgressRules.NONE,
            policies == Policies.AUDITED ? RULES : EgressRules.NONE,
            new Verifiers(PUBLIC, true));
    scope =
        new Scope(ZONE, enforced ? PUBLIC : ENGINE, names, rules, false, false, _ -> false, false);
  }

  private Query anyQuery() {
    return query(network.pick(NAMES), network.pick(List.of(A, A, AAAA)));
  }

  private Query query(String name, int type) {
    return Query.of(name, type, network.nextQueryId());
  }

  private CompletableFuture<Response> send(Query query) {
    return pipeline.respond(query, network.pick(List.of(false, false, true)));
  }

  private Response lookUp(Query query) {
    var response = send(query);
    network.run();
    return reread(query, response.getNow(null));
  }

  /** Parses the bytes that the client gets. */
  private static Response reread(Query query, Response response) {
    return Response.read(query, response.message());
  }

  private static Upstream server(String address) {
    return Upstream.fromHost(InetAddress.ofLiteral(address));
  }

  private static Zone zone() {
    var blue =
        new Network(
            "blue", "blue", 1, IpPrefix.parseSubnet("10.1.0.0/16"), null, 1400, 24, 0, null);
    var db =
        new EndpointRecord(
            "000000000001", "db", "blue", 1, List.of(DB), MacAddress.ZERO, new TreeMap<>(), 0);
    var custom =
        List.of(
            new DnsRecordSet(
                "blue",
                "corp.test",
                DnsRecordSet.Type.FORWARD,
                List.of("192.168.0.1:5353", "192.168.0.2:5353")),
            new DnsRecordSet("blue", "lan.test", DnsRecordSet.Type.FORWARD, List.of("10.1.0.53")),
            new DnsRecordSet("blue", "cache", DnsRecordSet.Type.SCOPE, List.of("host")),
            new DnsRecordSet("blue", "link", DnsRecordSet.Type.CNAME, List.of("www.site.test")));
    return Zone.EMPTY
        .rebuild(
            List.of(blue),
            ClusterEndpoints.NONE.with(NodeId.ofBytes(new byte[NodeId.BYTES]), List.of(db)))
        .with(
            new Preferences(
                Map.of(),
                Map.of(),
                Set.of(),
                Map.of("blue", new CustomNames("blue", custom)),
                Map.of(),
                null));
  }
}
