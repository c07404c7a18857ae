package io.weft.overlay.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.batch.Batch;
import io.weft.overlay.registry.cluster.ClusterCommands.RaiseFeatureLevel;
import io.weft.overlay.registry.codec.EncodedPolicy;
import io.weft.overlay.registry.codec.PolicyCodec;
import io.weft.overlay.registry.codec.ProtoValues;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.overlay.registry.policies.PolicyCommands.ApplyPolicy;
import io.weft.overlay.registry.policies.PolicyCommands.RemovePolicy;
import io.weft.overlay.registry.policies.PolicyRules;
import io.weft.overlay.registry.proto.Command;
import io.weft.overlay.registry.proto.NetworkPolicy;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.math.BigInteger;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PolicyRulesTest {
  private static final LabelSelector ALL = new LabelSelector(new TreeMap<>());
  private static final Policy.Rule ANY = Policy.Rule.of(null, null, List.of());
  private static final Policy DB =
      new Policy(
          "db",
          "blue",
          new LabelSelector(new TreeMap<>(Map.of("app", "db"))),
          List.of(
              ANY,
              Policy.Rule.of(ALL, null, List.of(PortRange.parse("icmp"))),
              Policy.Rule.of(
                  null, Commands.block("fd00::/64"), List.of(PortRange.parse("udp/5-9")))));

  private final Commands commands = Commands.cluster(1);

  @BeforeEach
  void networks() {
    commands.done(CreateNetwork.named("blue"));
    commands.done(CreateNetwork.named("red"));
  }

  private static ApplyPolicy closed(String name, String network) {
    return new ApplyPolicy(new Policy(name, network, ALL, List.of()));
  }

  @Test
  void aNetworkPolicyNeedsLevel2AndIsNamedWithinItsNetwork() throws Exception {
    Function<String, Policy> in =
        network -> new Policy("db", network, ALL, Map.of(PolicyDirection.EGRESS, List.of()), true);
    assertThat(FeatureLevel.requiredBy(new ApplyPolicy(in.apply("blue")))).isEqualTo(2);
    commands.done(new ApplyPolicy(DB));
    commands.done(RaiseFeatureLevel.to(2, commands.state));
    commands.done(new ApplyPolicy(in.apply("red")));
    commands.done(new ApplyPolicy(in.apply("blue")));

    assertThat(RegistryState.restore(commands.state.snapshot()).policies())
        .containsExactly(in.apply("blue"), in.apply("red"));
    commands.done(new RemovePolicy("blue/db"));
    assertThat(commands.state.policies()).containsExactly(in.apply("red"));
  }

  @Test
  void eachVersionOfTheIndexKeepsItsOwnNetworks() {
    PolicyIndex blue = PolicyIndex.EMPTY.with(EncodedPolicy.of(closed("a", "blue").policy()));
    assertThat(blue.in("blue").ids()).containsExactly("a");
    PolicyIndex both =
        blue.with(
            EncodedPolicy.of(
                new Policy("b", "blue", ALL, Map.of(PolicyDirection.EGRESS, List.of()), true)));
    PolicyIndex moved = both.with(EncodedPolicy.of(closed("a", "red").policy()));
    PolicyIndex red = moved.without("blue/b");

    assertThat(red.networksWithAudited()).containsExactly("red");
    assertThat(red.hasEgress()).isFalse();
    assertThat(moved.hasEgress()).isTrue();
    assertThat(moved.networks()).containsExactly("blue", "red");
    assertThat(moved.in("blue").ids()).containsExactly("blue/b");
    assertThat(moved.in("red").ids()).containsExactly("a");
    assertThat(both.in("blue").ids()).containsExactly("a", "blue/b");
    assertThat(red.with(EncodedPolicy.of(DB)).in("blue").ids()).containsExactly("db");
  }

  @Test
  void anAuditedPolicyIsNeverPlannedAndCannotLiftAnEnforcedOne() throws Exception {
    Policy draft =
        new Policy(
            "db", "blue", DB.select(), Map.of(PolicyDirection.EGRESS, List.of()), true, true);
    assertThat(FeatureLevel.requiredBy(new ApplyPolicy(DB.withAudit(true)))).isEqualTo(3);
    commands.done(RaiseFeatureLevel.to(3, commands.state));
    commands.done(new ApplyPolicy(draft));

    PolicyIndex index = RegistryState.restore(commands.state.snapshot()).policyIndex();
    assertThat(index.all()).containsExactly(draft);
    assertThat(index.networks()).isEmpty();
    assertThat(index.hasEgress()).isFalse();
    assertThat(index.in("blue").groups()).isEmpty();
    assertThat(index.in("blue").ids()).containsExactly("blue/db");
    assertThat(index.in("blue").requiredLabels(DB.select().labels())).containsKey("app");

    commands.done(new ApplyPolicy(DB));
    assertThat(commands.state.policyIndex().in("blue").audited().isEmpty()).isTrue();
    assertThat(
            PolicyRules.refusal(commands.state.policies(), List.of(List.of(draft))).orElseThrow())
        .contains("audit mode would lift it");
  }

  @Test
  void aPolicyIsReplacedByNameAndTheSameAgainChangesNothing() {
    commands.done(closed("db", "blue"));
    commands.done(new ApplyPolicy(DB));
    assertThat(commands.state.changes())
        .containsExactly(new RegistryChange.PolicyIs("db", EncodedPolicy.of(DB)));
    long revision = commands.state.policyRevision();
    commands.done(new ApplyPolicy(DB));
    assertThat(commands.state.changes()).isEmpty();
    assertThat(commands.state.policyRevision()).isEqualTo(revision);
    commands.done(new RemovePolicy("db"));
    assertThat(commands.state.policies()).isEmpty();
    assertThat(commands.state.policyRevision()).isGreaterThan(revision);
  }

  @Test
  void policiesGoWithTheirNetwork() {
    commands.done(new ApplyPolicy(DB));
    commands.done(closed("all", "red"));
    commands.done(new NetworkCommands.RemoveNetwork("red"));
    assertThat(commands.state.changes()).contains(new RegistryChange.PolicyGone("all"));
    assertThat(commands.state.policies()).containsExactly(DB);
  }

  @Test
  void invalidPolicyIsRejected() {
    commands.done(new ApplyPolicy(DB));
    assertThat(commands.refused(closed("Db", "blue")).code()).isEqualTo(RefusalCode.INVALID);
    assertThat(commands.refused(closed("x", "green")).code()).isEqualTo(RefusalCode.UNKNOWN);
    assertThat(commands.refused(closed("db", "red")).code()).isEqualTo(RefusalCode.CONFLICT);
    assertThat(commands.refused(new RemovePolicy("x")).code()).isEqualTo(RefusalCode.UNKNOWN);
    Policy large = new Policy("x", "blue", ALL, Collections.nCopies(33, ANY));
    assertThat(commands.refused(new ApplyPolicy(large)).message()).contains("at most 32 rules");
    for (int i = 1; i < RegistryLimits.MAX_POLICIES_LEVEL_2; i++) {
      commands.done(closed("p" + i, "blue"));
    }
    assertThat(commands.refused(closed("x", "blue")).code()).isEqualTo(RefusalCode.LIMIT);
    commands.done(closed("db", "blue"));
  }

  @Test
  void unusableRulesAreRejectedRegardlessOfTheEncoder() {
    IpPrefix mapped = IpPrefix.subnet(new IpAddress(128, BigInteger.valueOf(0xffffL << 32)), 96);
    for (var rule :
        List.of(
            NetworkPolicy.Rule.newBuilder().addPorts("tcp/0"),
            NetworkPolicy.Rule.newBuilder().addDomains("example.com"),
            NetworkPolicy.Rule.newBuilder().setCidr(ProtoValues.block(mapped)))) {
      Command command =
          Command.newBuilder()
              .setIdempotencyKey(ProtoValues.bytes(Commands.key(-1)))
              .setApplyPolicy(PolicyCodec.encode(DB).toBuilder().addAllow(rule))
              .build();
      assertThat(commands.apply(command.toByteArray())).isInstanceOf(CommandResult.Refused.class);
    }
  }

  @Test
  void aSnapshotHasThem() throws Exception {
    commands.done(new ApplyPolicy(DB));
    RegistryState restored = RegistryState.restore(commands.state.snapshot());
    assertThat(restored.policies()).containsExactly(DB);
    assertThat(restored.policyRevision()).isEqualTo(commands.state.policyRevision());
    assertThat(restored.stateHash()).isEqualTo(commands.state.stateHash());
  }

  @Test
  void level3AppliesBatchesAtomicallyUpToAHigherLimit() {
    List<Policy> all =
        IntStream.range(1, RegistryLimits.MAX_POLICIES)
            .mapToObj(i -> new Policy("p" + i, "blue", ALL, List.of(ANY)))
            .toList();
    var two = new PolicyCommands.ApplyPolicies(List.of(DB, closed("x", "red").policy()));
    commands.done(RaiseFeatureLevel.to(2, commands.state));
    assertThat(commands.refused(two).message()).contains("requires feature level 3");

    commands.done(RaiseFeatureLevel.to(3, commands.state));
    PolicyCommands.ApplyPolicies.batches(all)
        .forEach(batch -> commands.done(new PolicyCommands.ApplyPolicies(batch)));

    PolicyIndex before = commands.state.policyIndex();
    assertThat(commands.refused(two).code()).isEqualTo(RefusalCode.LIMIT);
    assertThat(commands.state.policyIndex()).isSameAs(before);
    commands.done(new ApplyPolicy(DB));
  }

  @Test
  void aChangeThatRanNoTestsIsRefusedWhileAPolicyHasSome() {
    var untested = new PolicyCommands.ApplyPolicies(List.of(DB), true);
    commands.done(RaiseFeatureLevel.to(6, commands.state));
    assertThat(commands.refused(untested).message()).contains("requires feature level 7");
    commands.done(RaiseFeatureLevel.to(7, commands.state));
    commands.done(untested);

    var test = new Assertion("app=web", "app=db", List.of(), List.of(PortRange.parse("tcp/22")));
    commands.done(
        new ApplyPolicy(
            new Policy(
                "t", "red", ALL, Map.of(), false, false, false, false, false, List.of(test))));
    assertThat(commands.refused(untested).code()).isEqualTo(RefusalCode.CONFLICT);
    commands.done(new PolicyCommands.ApplyPolicies(List.of(DB)));

    commands.done(new RemovePolicy("t"));
    commands.done(untested);
  }

  @Test
  void allPoliciesTogetherFitASnapshot() {
    LabelSelector wide = new LabelSelector(new TreeMap<>(Map.of("a", "x".repeat(8_000))));
    List<Policy> all =
        IntStream.range(0, 1_100)
            .mapToObj(i -> new Policy("p" + i, "blue", wide, List.of()))
            .toList();
    assertThat(PolicyRules.refusal(List.of(), List.of(all))).get().asString().contains("8 MiB");
  }

  @Test
  void thePortsOfOneNetworkAreBounded() {
    List<Policy.Rule> rules =
        Collections.nCopies(
            16,
            Policy.Rule.of(
                null, null, List.of(PortRange.parse("tcp/1"), PortRange.parse("udp/1-9"))));
    for (int i = 0; i < RegistryLimits.MAX_NETWORK_PORTS / 32; i++) {
      commands.done(new ApplyPolicy(new Policy("p" + i, "blue", ALL, rules)));
    }
    assertThat(commands.refused(new ApplyPolicy(DB)).message()).contains("1027 ports or ranges");
    commands.done(new ApplyPolicy(new Policy("p0", "blue", DB.select(), rules)));
    commands.done(new ApplyPolicy(new Policy("other", "red", ALL, rules)));
  }

  private static Policy egress(Policy.Rule... rules) {
    return new Policy("out", "blue", ALL, Map.of(PolicyDirection.EGRESS, List.of(rules)), false);
  }

  private static Policy allowlist(int size) {
    List<String> names =
        IntStream.range(0, size)
            .mapToObj(i -> "*.downloads.project-" + i + ".example.com")
            .toList();
    return egress(Policy.Rule.ofDomains(names, List.of(Commands.block("10.0.0.0/8")), List.of()));
  }

  @Test
  void domainRulesWaitForLevel4InEveryCommandAndSurviveASnapshot() throws Exception {
    Policy policy = allowlist(1_000);
    List<RegistryCommand> forms =
        List.of(
            new ApplyPolicy(policy),
            new PolicyCommands.ApplyPolicies(List.of(DB, policy)),
            new Batch("default", List.of(new ApplyPolicy(policy))));
    commands.done(RaiseFeatureLevel.to(3, commands.state));
    for (RegistryCommand command : forms) {
      assertThat(commands.refused(command).message())
          .contains("a domain rule requires feature level 4");
    }
    commands.done(RaiseFeatureLevel.to(4, commands.state));
    forms.forEach(commands::done);
    assertThat(RegistryState.restore(commands.state.snapshot()).policies())
        .containsExactly(DB, policy);
    assertThat(commands.refused(new ApplyPolicy(allowlist(1_500))).message())
        .contains("49152 bytes; split it");
  }

  @Test
  void egressInWeftsFormatNeedsLevel4() {
    Policy policy =
        egress(
            Policy.Rule.of(DB.select(), null, List.of()),
            Policy.Rule.of(null, Commands.block("192.0.2.0/24"), List.of()));

    commands.done(RaiseFeatureLevel.to(2, commands.state));
    assertThat(commands.refused(new ApplyPolicy(policy)).message()).contains("level 4");

    commands.done(RaiseFeatureLevel.to(4, commands.state));
    commands.done(new ApplyPolicy(policy));
    assertThat(commands.state.policies()).containsExactly(policy);
  }

  @Test
  void anIngressPolicyKeepsItsReleasedEncoding() {
    assertThat(HexFormat.of().formatHex(PolicyCodec.encode(DB).toByteArray()))
        .isEqualTo(
            "0a0264621204626c75651a0b0a090a0361707012026462220022080a001a0469636d70221f12140a10fd00000000000000000000000000000010401a077564702f352d39");
  }
}
