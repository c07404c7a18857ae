package io.weft.vxlan.xfrm;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.SecurityAssociation;
import io.weft.vxlan.testing.ModelXfrm;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class XfrmReconcilerTest {

  private static final InetAddress HERE = InetAddress.ofLiteral("10.99.0.1");
  private static final InetAddress PEER = InetAddress.ofLiteral("10.99.0.2");
  private final ModelXfrm xfrm = new ModelXfrm();
  private final XfrmReconciler reconciler = new XfrmReconciler(xfrm, HERE, 7943, 7942);

  private static SecurityAssociation sa(int spi) {
    return new SecurityAssociation(spi, new byte[32], new byte[4]);
  }

  private static boolean any(InetAddress peer) {
    return true;
  }

  private static DesiredTunnel tunnel(
      List<SecurityAssociation> inbound, @Nullable SecurityAssociation outbound) {
    return new DesiredTunnel(PEER, 7942, inbound, outbound);
  }

  @Test
  void theGuardBlocksBothDirectionsAndFamilies() {
    reconciler.guard();
    assertThat(xfrm.policies()).hasSize(4);
    assertThat(xfrm.policies()).allMatch(policy -> policy.rule() instanceof Policy.Block);
  }

  @Test
  void aTunnelWithoutKeysToSendWithOpensNothingOutbound() {
    reconciler.reconcile(List.of(tunnel(List.of(sa(1000)), null)), XfrmReconcilerTest::any);
    assertThat(xfrm.policies())
        .filteredOn(policy -> policy.direction() == Direction.OUT)
        .allMatch(policy -> policy.rule() instanceof Policy.Block);
  }

  @Test
  void aRekeySwitchesTheOutboundPolicyAndDropsWhatIsStale() {
    reconciler.reconcile(List.of(tunnel(List.of(sa(1000)), sa(2000))), XfrmReconcilerTest::any);
    assertThat(
            reconciler
                .reconcile(List.of(tunnel(List.of(sa(1000)), sa(2000))), XfrmReconcilerTest::any)
                .found())
        .as("a second run changes nothing")
        .isEmpty();
    reconciler.reconcile(
        List.of(tunnel(List.of(sa(1000), sa(1001)), sa(2001))), XfrmReconcilerTest::any);
    assertThat(xfrm.associations())
        .extracting(SaState::spi)
        .containsExactlyInAnyOrder(1000, 1001, 2001);
    assertThat(xfrm.policies())
        .filteredOn(policy -> policy.rule() instanceof Policy.Protect)
        .extracting(Policy::rule)
        .containsExactlyInAnyOrder(new Policy.Protect(0), new Policy.Protect(2001));
  }

  @Test
  void anAssociationThatSomebodyRemovedIsNeverAddedAgain() {
    List<DesiredTunnel> desired = List.of(tunnel(List.of(sa(1000)), sa(2000)));
    reconciler.reconcile(desired, XfrmReconcilerTest::any);
    xfrm.removeAssociation(PEER, 2000);
    XfrmReport report = reconciler.reconcile(desired, XfrmReconcilerTest::any);
    assertThat(report.failures()).hasSize(1);
    assertThat(report.lost()).isEqualTo(Map.of(PEER, Set.of(2000)));
    assertThat(report.refused()).as("the exchange of new keys must not wait for it").isEmpty();
    assertThat(xfrm.associations()).extracting(SaState::spi).containsExactly(1000);
    assertThat(xfrm.policies())
        .as("nothing may be sent any more")
        .noneMatch(policy ->
            policy.direction() == Direction.OUT && policy.rule() instanceof Policy.Protect);
  }

  @Test
  void inheritedStateStaysUntilNewKeysAreInUse() { // INV-NET-4
    reconciler.reconcile(List.of(tunnel(List.of(sa(1000)), sa(2000))), XfrmReconcilerTest::any);
    List<Policy> before = xfrm.policies();
    XfrmReconciler next = new XfrmReconciler(xfrm, HERE, 7943, 7942);
    assertThat(next.reconcile(List.of(), peer -> false).found()).isEmpty();
    assertThat(next.reconcile(List.of(tunnel(List.of(), null)), XfrmReconcilerTest::any).found())
        .isEmpty();
    assertThat(xfrm.policies()).containsExactlyInAnyOrderElementsOf(before);
    next.reconcile(List.of(tunnel(List.of(sa(1001)), sa(2001))), XfrmReconcilerTest::any);
    // Nothing has come in under the new keys yet: the peer may still send with the old ones.
    assertThat(xfrm.associations())
        .extracting(SaState::spi)
        .containsExactlyInAnyOrder(1000, 1001, 2001);
    assertThat(next.reconcile(List.of(), XfrmReconcilerTest::any).failures()).isEmpty();
    assertThat(xfrm.associations()).as("the peer is gone for good").isEmpty();
  }

  @Test
  void inheritedStateIsRemovedOnceAPeerSettlesWithoutATunnel_INV_SEC_3() {
    reconciler.reconcile(List.of(tunnel(List.of(sa(1000)), sa(2000))), XfrmReconcilerTest::any);
    XfrmReconciler next = new XfrmReconciler(xfrm, HERE, 7943, 7942);
    next.reconcile(List.of(), peer -> !peer.equals(PEER));
    assertThat(xfrm.associations()).hasSize(2);
    next.reconcile(List.of(), PEER::equals);
    assertThat(xfrm.associations()).isEmpty();
    assertThat(xfrm.policies()).allMatch(policy -> policy.rule() instanceof Policy.Block);
  }

  @Test
  void thePeerWhoseAssociationTheKernelRefusesIsNamed_INV_SEC_3() {
    InetAddress other = InetAddress.ofLiteral("10.99.0.3");
    List<DesiredTunnel> both =
        List.of(
            tunnel(List.of(sa(1000)), null),
            new DesiredTunnel(other, 7942, List.of(sa(1001)), null));
    xfrm.room(1);
    assertThat(reconciler.reconcile(both, XfrmReconcilerTest::any).refused())
        .containsExactly(other);
    xfrm.room(2);
    assertThat(reconciler.reconcile(both, XfrmReconcilerTest::any).refused()).isEmpty();
    assertThat(xfrm.associations()).hasSize(2);
  }

  @Test
  void removeAllLeavesNothing() {
    reconciler.reconcile(List.of(tunnel(List.of(sa(1000)), sa(2000))), XfrmReconcilerTest::any);
    reconciler.removeAll();
    assertThat(xfrm.policies()).isEmpty();
    assertThat(xfrm.associations()).isEmpty();
  }

  @Test
  void aPolicyThatOthersTookIsDamageAndOneForNewKeysIsNot() {
    assertThat(
            reconciler
                .reconcile(List.of(tunnel(List.of(sa(1000)), sa(2000))), XfrmReconcilerTest::any)
                .damage())
        .isEmpty();
    xfrm.policies().stream()
        .filter(p -> p.rule().equals(new Policy.Protect(0)))
        .forEach(xfrm::remove);
    assertThat(
            reconciler
                .reconcile(List.of(tunnel(List.of(sa(1001)), sa(2001))), XfrmReconcilerTest::any)
                .damage())
        .containsExactly(
            "the policy for what arrives, from 10.99.0.2/32 to 10.99.0.1/32, was missing or modified");
  }

  @Test
  void processorsHaveKeysOfTheirOwnAndTheLossOfOneIsThatOfWhatWasAgreed_INV_SEC_2() {
    SecurityAssociation out = new SecurityAssociation(2000, new byte[32], new byte[4], 2);
    assertThat(
            Stream.of(out, out.ofProcessor(0), out.ofProcessor(1))
                .map(sa -> HexFormat.of().formatHex(sa.key32())))
        .doesNotHaveDuplicates();
    List<DesiredTunnel> desired = List.of(tunnel(List.of(), out));
    reconciler.reconcile(desired, XfrmReconcilerTest::any);
    assertThat(xfrm.policies())
        .extracting(Policy::rule)
        .containsOnly(new Policy.Block(), new Policy.Protect(0));
    assertThat(reconciler.reconcile(desired, XfrmReconcilerTest::any).found()).isEmpty();

    xfrm.removeAssociation(PEER, 2001);
    assertThat(reconciler.reconcile(desired, XfrmReconcilerTest::any).lost())
        .isEqualTo(Map.of(PEER, Set.of(2000)));
    assertThat(xfrm.associations()).extracting(SaState::spi).containsExactly(2000, 2002);
  }

  @Test
  void theKeysOfAFormerRunGetTheirPoliciesBack_INV_NET_4() {
    reconciler.reconcile(List.of(tunnel(List.of(sa(1000)), sa(2000))), XfrmReconcilerTest::any);
    List<Policy> before = xfrm.policies();
    before.forEach(xfrm::remove);

    new XfrmReconciler(xfrm, HERE, 7943, 7942).reconcile(List.of(), peer -> false);
    assertThat(xfrm.policies()).containsExactlyInAnyOrderElementsOf(before);
  }

  @Test
  void theKeysOfAFormerRunGoWhenThePlanSaysSoThoughNothingCameUnderNewOnes_INV_SEC_3() {
    reconciler.reconcile(List.of(tunnel(List.of(sa(1000)), sa(2000))), XfrmReconcilerTest::any);
    XfrmReconciler next = new XfrmReconciler(xfrm, HERE, 7943, 7942);
    DesiredState planned =
        new DesiredState(HERE, List.of(), List.of(tunnel(List.of(sa(1001)), null)));
    next.reconcile(planned);
    assertThat(xfrm.associations()).hasSize(3);
    next.reconcile(planned.withoutFormerKeys());
    assertThat(xfrm.associations()).extracting(SaState::spi).containsExactly(1001);
  }
}
