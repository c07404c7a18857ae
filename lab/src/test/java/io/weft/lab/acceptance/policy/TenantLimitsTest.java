package io.weft.lab.acceptance.policy;

import static io.weft.lab.acceptance.policy.PolicyEnforcerTest.assertDelivery;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.policy.PolicyRig.Pod;
import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** One tenant's policies neither burden nor break another's. */
class TenantLimitsTest {
  @AutoClose private final PolicyRig rig = new PolicyRig(real -> real);
  private final Pod small = rig.attach(rig.one, Map.of("tenant", "small"));
  private final Pod large = rig.attach(rig.one, Map.of("tenant", "large"));
  private final Pod proxy = rig.attach(rig.one, Map.of("app", "proxy"));
  private int port = 2_000;

  private static String admitProxy(String tenant) {
    return """
    {podSelector: &own {matchLabels: {tenant: %s}},
     ingress: [{from: [{podSelector: *own}, {podSelector: {matchLabels: {app: proxy}}}]}]}
    """
        .formatted(tenant);
  }

  @Test
  void remoteTenantsAddNoRules() {
    rig.store(IntStream.range(0, 4).mapToObj(i -> admitProxy("t" + i)).toArray(String[]::new));
    Set<String> rulesets = new HashSet<>();
    for (int i = 0; i < 4; i++) {
      rig.attach(rig.two, Map.of("tenant", "t" + i));
      rig.sync();
      rulesets.add(rig.one.sh("nft --terse --stateless list table bridge weft-policy"));
    }
    assertThat(rulesets).singleElement().asString().doesNotContain("chain policy-");
  }

  @Test
  void anEndpointPastTheLimitIsIsolated() throws IOException {
    String rule = "{ports: " + Collections.nCopies(30, "{port: 1}") + "}";
    String bulk =
        "{podSelector: {matchLabels: {tenant: large}}, ingress: %s}"
            .formatted(Collections.nCopies(30, rule));
    rig.enforce(admitProxy("small"), admitProxy("large"), bulk, bulk, bulk, bulk, bulk, bulk);
    assertOnlyLargeIsIsolated("default/p2", "the limit is 5120");
  }

  @Test
  void aPolicyThatTheKernelRejectsStillIsolates() throws IOException {
    rig.enforce();
    rig.store(admitProxy("small"), admitProxy("large"));
    DesiredPolicy plan = rig.one.plan(rig.pods);
    FilterNetwork n = plan.networks().getFirst();
    // The kernel allows 128 expressions in a rule.
    var block =
        new IpBlock(
            IpPrefix.parse("10.0.0.0/8"),
            IntStream.range(0, 200).mapToObj(i -> IpPrefix.parse("10.9." + i + ".1/32")).toList());
    FilterPolicy p = n.policies().getLast();
    var bad =
        new FilterPolicy(
            p.name(),
            p.group(),
            p.direction(),
            List.of(new FilterPolicy.Rule(List.of(), List.of(block), List.of(), List.of())));
    var network =
        new FilterNetwork(
            n.vni(),
            true,
            List.of(n.policies().getFirst(), bad),
            n.ports(),
            n.addresses(),
            n.gateway(),
            n.preserved());
    var rejected = new DesiredPolicy(plan.revision(), List.of(network), false);
    rig.one.apply(rejected, true);
    assertDelivery(proxy, large, ++port, false);
    rig.one.restart();
    rig.one.apply(rejected, true);
    assertOnlyLargeIsIsolated("default/p1", "the kernel rejected");
  }

  private void assertOnlyLargeIsIsolated(String policy, String reason) throws IOException {
    assertThat(overLimit()).containsOnlyKeys(policy);
    assertThat(overLimit().get(policy)).contains(reason);
    assertDelivery(proxy, large, ++port, false);
    assertDelivery(small, large, ++port, false);
    assertDelivery(large, proxy, ++port, true);
    assertDelivery(proxy, small, ++port, true);
    assertDelivery(large, small, ++port, false);

    rig.enforce(admitProxy("small"), admitProxy("large"));
    assertThat(overLimit()).isEmpty();
    assertDelivery(proxy, large, ++port, true);
    assertDelivery(small, large, ++port, false);
  }

  private Map<String, String> overLimit() {
    return rig.one.enforcer.overLimit();
  }
}
