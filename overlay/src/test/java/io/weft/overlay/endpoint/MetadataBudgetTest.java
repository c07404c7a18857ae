package io.weft.overlay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.format.ServiceOptions;
import io.weft.overlay.records.EndpointMac;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GossipUsage;
import io.weft.overlay.records.LabelLimits;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.PolicyPeer;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.codec.EncodedPolicy;
import io.weft.vxlan.desired.PolicyDirection;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetadataBudgetTest {
  private static final String ID = "0123456789abcdef0123456789abcdef";

  private static Metadata noisy(String name) {
    TreeMap<String, String> labels =
        new TreeMap<>(
            Map.of(
                "app", "db", "long", "x".repeat(256), "org.opencontainers.image.vendor", "acme"));
    IntStream.range(0, 100).forEach(i -> labels.put("noise-" + i, "é".repeat(i)));
    return new Metadata(name, labels, List.of("sql", "sql", "not a name", name), List.of());
  }

  @Test
  void namedPortsComeBeforeShorterLabels() {
    var labels = new TreeMap<>(Map.of("a", "1", "b", "2", "weft.port.peer", "2380"));
    Metadata full = new Metadata("a", labels, List.of(), List.of());
    assertThat(MetadataBudget.fit(ID, full, PolicyIndex.EMPTY.in("blue"), 30).labels())
        .containsOnlyKeys("weft.port.peer");
  }

  @Test
  void aLabelThatExcludesAContainerIsKept() {
    LabelSelector trusted =
        new LabelSelector(
            new TreeMap<>(),
            List.of(
                new LabelSelector.Expression(
                    "guest", LabelSelector.Operator.DOES_NOT_EXIST, List.of())));
    Policy policy =
        new Policy(
            "p",
            "blue",
            LabelSelector.ALL,
            Map.of(
                PolicyDirection.INGRESS,
                List.of(
                    Policy.Rule.parse(
                        List.of(PolicyPeer.of(trusted, null, null)), List.of("tcp/http")))),
            true);
    Metadata full =
        new Metadata(
            "a",
            new TreeMap<>(Map.of("guest", "", "weft.port.http", "80", "other", "")),
            List.of(),
            List.of());

    assertThat(
            MetadataBudget.fit(
                    "0",
                    full,
                    PolicyIndex.EMPTY.with(EncodedPolicy.of(policy)).in(policy.network()),
                    0)
                .labels())
        .containsOnlyKeys("guest", "weft.port.http");
  }

  @Test
  void theLabelOfASplitNeedsNoBudget() {
    String label = "org.opencontainers.image.vendor";
    var spec =
        ServiceOptions.parse(
            new LabelSelector(new TreeMap<>(Map.of("app", "db"))),
            Map.of("ports", "80", "split", label + "=acme:9,other:1"));
    var service = new Service("db", "blue", IpAddress.parse("10.0.0.9"), null, spec, List.of());
    var share = new MetadataBudget.Share(0);
    assertThat(
            MetadataBudget.fit(
                    ID, noisy("db"), NetworkPolicies.NONE, List.of(LabelUse.of(service)), share)
                .labels())
        .isEqualTo(Map.of("app", "db", label, "acme"));
  }

  @Test
  void theLabelsThatAnIdentitySelectsNeedNoBudget() {
    Map<String, String> wanted = Map.of("app", "db", "org.opencontainers.image.vendor", "acme");
    var selector = new LabelSelector(new TreeMap<>(wanted));
    var identity = new WorkloadIdentity("db", "blue", selector, List.of("h1"), 60_000, null);
    List<LabelUse> uses = LabelUse.all(List.of(), List.of(identity));
    var share = new MetadataBudget.Share(0);
    assertThat(MetadataBudget.fit(ID, noisy("db"), NetworkPolicies.NONE, uses, share).labels())
        .isEqualTo(wanted);
  }

  @Test
  void anyContainerYieldsValidMetadata() {
    Metadata fit =
        MetadataBudget.fit(ID, noisy("n".repeat(300)), NetworkPolicies.NONE, Integer.MAX_VALUE);
    assertThat(AttachValidator.invalid(ID, fit)).isNull();
    assertThat(LabelLimits.LARGE.allows(fit.labels())).isTrue();
    assertThat(fit.labels())
        .containsEntry("app", "db")
        .doesNotContainKey("org.opencontainers.image.vendor");
    assertThat(fit.aliases()).containsExactly("sql");
    var named = new Metadata("db", new TreeMap<>(), List.of("db", "sql", "_x"), List.of());
    assertThat(MetadataBudget.droppedAliases(named)).containsExactly("_x");
  }

  @Test
  void limitsAndOneMistakeSurviveAnyBudget() {
    var labels = new TreeMap<>(noisy("db").labels());
    labels.put("weft.egress-bandwidth", "1mbit");
    IntStream.range(0, 999).forEach(n -> labels.put("weft.x" + n, "v".repeat(20_000)));
    Metadata full = new Metadata("db", labels, List.of(), List.of());
    assertThat(MetadataBudget.fit(ID, full, NetworkPolicies.NONE, 0).labels())
        .containsOnlyKeys("weft.egress-bandwidth");
    assertThat(MetadataBudget.fit(ID, full, NetworkPolicies.NONE, 1).labels())
        .isEqualTo(Map.of("weft.egress-bandwidth", "1mbit", "weft.x0", "(omitted)"));
  }

  @Test
  void labelsThatPoliciesUseNeedNoBudget() {
    Policy policy =
        new Policy(
            "p",
            "blue",
            new LabelSelector(new TreeMap<>(Map.of("app", "db"))),
            List.of(
                Policy.Rule.of(
                    new LabelSelector(
                        new TreeMap<>(Map.of("org.opencontainers.image.vendor", "acme"))),
                    null,
                    List.of())));
    assertThat(
            MetadataBudget.fit(
                    ID,
                    noisy("db"),
                    PolicyIndex.EMPTY.with(EncodedPolicy.of(policy)).in(policy.network()),
                    0)
                .labels())
        .containsOnlyKeys("app", "org.opencontainers.image.vendor");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 14, 57, 228, 300, 511, 1_022})
  void labelsLeaveRoomForEveryContainer(int count) {

    EndpointRecord record =
        MetadataBudget.fit(
                ID, noisy("project-service-1"), NetworkPolicies.NONE, MetadataBudget.share(count))
            .applyTo(
                new EndpointRecord(
                    ID,
                    "",
                    "net-1",
                    1,
                    List.of(InetAddress.ofLiteral("10.0.0.1")),
                    EndpointMac.of(ID),
                    new TreeMap<>(),
                    1));
    GossipUsage usage = new GossipUsage();
    usage.replace(null, record);
    assertThat(count * usage.gossipBytes()).isLessThanOrEqualTo(RecordLimits.MAX_ENDPOINTS_BYTES);
  }
}
