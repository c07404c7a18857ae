package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.TunnelRotation;
import io.weft.overlay.agent.tunnels.TakeoverController;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.keys.KeyCommands.BeginTunnelEpoch;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.security.tunnel.TunnelKeyStatus;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.Settled;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys of tunnels, in the plans of both hosts. */
class TunnelTest {
  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @BeforeEach
  void world() {
    world = new HostWorld(37, directory);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private static List<DesiredTunnel> tunnels(SimHost host) {
    DesiredState plan = host.plan;
    return plan == null ? List.of() : plan.tunnels();
  }

  private static boolean keyed(SimHost host, SimHost peer) {
    return tunnels(host).stream()
        .anyMatch(t ->
            t.peer().equals(peer.address.ip()) && t.outbound() != null && !t.inbound().isEmpty());
  }

  private void bothKeyed() {
    world.until(
        "both hosts have keys",
        () -> keyed(world.get(1), world.get(2)) && keyed(world.get(2), world.get(1)));
  }

  @Test
  void messagesOfTheExchangeWaitUntilThePlanWithTheAssociationIsApplied() {
    // That no host sends on an association before the peer has applied it is checked in every
    // world, at every plan: see ModelEffects.plan (INV-SEC-3).
    world.founded();
    world.get(1).dataPlaneStuck = true;
    world.joined(2, 1);
    world.get(2).dataPlaneStuck = true;
    world.run(20_000);
    assertThat(tunnels(world.get(1)).stream().anyMatch(t -> t.outbound() != null)).isFalse();
    assertThat(tunnels(world.get(2)).stream().anyMatch(t -> t.outbound() != null)).isFalse();

    world.get(1).unstick();
    world.get(2).unstick();
    bothKeyed();
  }

  @Test
  void aPeerHearsNothingOfKeysThatTheKernelRefusedAndOthersDoNotWait_INV_SEC_3() {
    world.founded().joined(2, 1);
    bothKeyed();
    world.run(5_000);
    SimHost one = world.get(1);
    SimHost two = world.get(2);
    int before = sendsOn(two);
    one.keysPending = Set.of(two.address.ip());
    two.put(new HostInput.RotateTunnelKeys(new Answer<>()));
    world.joined(3, 1);
    world.until("1 and 3 have keys", () -> keyed(one, world.get(3)) && keyed(world.get(3), one));
    world.run(60_000);
    assertThat(sendsOn(two)).isEqualTo(before);
    assertThat(accepted(one)).contains(before);
    one.unstick();
    world.until("2 sends on new keys", () -> sendsOn(two) != before);
  }

  @Test
  void aRotationNamesAPeerThatARestartedHostHasHadNoLinkTo() {
    world.founded().joined(2, 1);
    bothKeyed();
    SimHost one = world.get(1);
    assertThat(one.core().nextTunnelRotation().unlinked()).isEmpty();
    one.crash();
    world.network.cut(2);
    one.restart();
    world.run(10_000);

    Answer<TunnelRotation> rotation = new Answer<>();
    one.put(new HostInput.RotateTunnelKeys(rotation));
    world.until("it is answered", rotation::isThere);

    assertThat(rotation.granted().replaced()).isEmpty();
    assertThat(rotation.granted().unlinked()).containsExactly(world.get(2).id);
  }

  @Test
  void associationsAreKeptWhileTheLinkAndThePeerAreLost() {
    world.founded().joined(2, 1);
    bothKeyed();
    world.network.cut(2);
    world.run(60_000);
    assertThat(world.get(1).saw("member-failed")).isTrue();
    assertThat(keyed(world.get(1), world.get(2))).isTrue();
    assertThat(keyed(world.get(2), world.get(1))).isTrue();
  }

  @Test
  void neitherACrashNorARestartTakesAwayWhatTheKernelsCarryFramesWith_INV_NET_4() {
    world.founded().joined(2, 1);
    bothKeyed();
    world.submit(1, new NetworkCommands.CreateNetwork("blue", null, null, 0, 0, 0));
    world.attached(1, "blue");
    world.attached(2, "blue");
    SimHost one = world.get(1);
    SimHost two = world.get(2);
    world.until(
        "each reaches the other", () -> !one.reachable().isEmpty() && !two.reachable().isEmpty());
    List<String> before = one.reachable();
    two.crash();
    world.run(60_000);
    assertThat(one.core().members()).anyMatch(m -> m.state() == MemberState.FAILED);
    assertThat(one.core().liveEndpoints().getOrDefault(two.id, List.of())).isEmpty();
    assertThat(one.reachable()).isEqualTo(before);

    two.restart();
    world.until("it has planned", () -> two.plan != null);
    assertThat(settled(two)).as("of nobody is all known yet").isEqualTo(Settled.only(List.of()));
    world.until("it has heard everybody out", () -> settled(two).equals(Settled.ALL));
    assertThat(two.reachable()).isNotEmpty();
    assertThat(one.reachable()).isEqualTo(before);
  }

  @Test
  void restartedHostSendsNothingToAPeerRevokedWhileItWasDown_INV_SEC_3() {
    world.grown(4);
    world.until("1 has heard all of them out", () -> settled(world.get(1)).equals(Settled.ALL));
    SimHost two = world.get(2);
    two.crash();
    world.get(4).crash();
    world.submit(1, new HostCommands.RevokeHost(world.get(3).id));
    two.restart();
    world.run(2 * TakeoverController.LOOK_MILLIS);
    DesiredState plan = Objects.requireNonNull(two.plan);
    assertThat(plan.isSettled(world.get(3).address.ip())).isTrue();
    assertThat(plan.isSettled(world.get(4).address.ip())).as("4 may come back").isFalse();
    world.run(TakeoverController.TIMEOUT_MILLIS);
    assertThat(settled(two)).isEqualTo(Settled.allBut(List.of(world.get(4).address.ip())));
  }

  /** A restarted agent keeps its entries for a silent peer until the inherited keys expire. */
  @Test
  void theWayToASilentHostStaysAsLongAsTheFormerKeys_INV_NET_4() {
    heardOutBy2(3);
    SimHost two = world.get(2);
    two.crash();
    world.get(3).crash();
    two.restart();

    world.run(TakeoverController.FORMER_KEYS_MILLIS - 1_000);
    assertThat(settled(two)).isEqualTo(Settled.allBut(List.of(world.get(3).address.ip())));
    world.run(2_000);
    assertThat(settled(two)).isEqualTo(Settled.ALL);
  }

  /** The same holds if all agents stopped, so that the peers are known only from disk. */
  @Test
  void soDoesTheWayToHostsThatOnlyTheDiskTellsOf_INV_NET_4() {
    heardOutBy2(3);
    List.of(1, 2, 3).forEach(host -> world.get(host).crash());
    world.get(2).restart();

    world.run(TakeoverController.FORMER_KEYS_MILLIS - 1_000);
    assertThat(settled(world.get(2)))
        .isEqualTo(Settled.allBut(List.of(world.get(1).address.ip(), world.get(3).address.ip())));
    world.run(2_000);
    assertThat(settled(world.get(2))).isEqualTo(Settled.ALL);
  }

  @Test
  void aSilentHostIsNotWaitedForWhereAnotherHasItsAddress_INV_NET_2() {
    heardOutBy2(4);
    SimHost two = world.get(2);
    world.get(4).crash();
    world.joinedAt(5, 1, world.get(4).address);
    two.restart();

    world.run(TakeoverController.TIMEOUT_MILLIS + TakeoverController.LOOK_MILLIS);
    assertThat(settled(two)).isEqualTo(Settled.ALL);
  }

  @Test
  void aFormerRunsKeysEndThoughNoNewOnesCome_INV_SEC_3() {
    world.grown(3);
    SimHost two = world.get(2);
    List.of(1, 2, 3).forEach(host -> world.get(host).crash());
    two.restart();
    world.run(TakeoverController.FORMER_KEYS_MILLIS - 1_000);
    assertThat(Objects.requireNonNull(two.plan).formerKeys()).isTrue();
    world.run(2_000);
    assertThat(Objects.requireNonNull(two.plan).formerKeys()).isFalse();
  }

  private void heardOutBy2(int hosts) {
    world.grown(hosts);
    world.until("2 has heard all of them out", () -> settled(world.get(2)).equals(Settled.ALL));
  }

  private static Settled settled(SimHost host) {
    return Objects.requireNonNull(host.plan).settled();
  }

  /**
   * A kernel goes on sending on the old association until the plan with the new one is applied. If
   * the peer had dropped it by then, frames were lost, for long if the agent ended meanwhile.
   */
  @Test
  void peerKeepsOldKeysUntilTheSendersKernelHasTheNewOnes_INV_NET_4() {
    world.founded().joined(2, 1);
    bothKeyed();
    world.run(5_000);
    world.get(1).applyDelayMillis = 12_000; // longer than the peer lets old ones drain
    int before = sendsOn(world.get(1));
    world.get(2).put(new HostInput.RotateTunnelKeys(new Answer<>()));
    for (int i = 0; i < 600; i++) {
      world.run(100);
      assertThat(accepted(world.get(2))).contains(sendsOn(world.get(1)));
      assertThat(accepted(world.get(1))).contains(sendsOn(world.get(2)));
    }
    assertThat(sendsOn(world.get(1))).isNotEqualTo(before);
  }

  @Test
  void theNewestInboundAssociationIsTheLastWhileOthersDrain() {
    world.founded().joined(2, 1);
    bothKeyed();
    for (int i = 0; i < 6; i++) { // SPIs are drawn: one of them is less than one before it
      world.get(2).put(new HostInput.RotateTunnelKeys(new Answer<>()));
      world.run(1_000);
      assertThat(accepted(world.get(1))).hasSizeGreaterThan(1).endsWith(sendsOn(world.get(2)));
    }
  }

  /** The SPI that a host's kernel sends to its first peer with. */
  private static int sendsOn(SimHost host) {
    DesiredState kernel = Objects.requireNonNull(host.applied);
    return Objects.requireNonNull(kernel.tunnels().getFirst().outbound()).spi();
  }

  private static List<Integer> accepted(SimHost host) {
    DesiredState kernel = Objects.requireNonNull(host.applied);
    return kernel.tunnels().getFirst().inbound().stream().map(sa -> sa.spi()).toList();
  }

  @Test
  void associationsThatOthersTookFromTheKernelAreReplacedByOthers_INV_SEC_2() {
    world.founded().joined(2, 1);
    bothKeyed();
    SimHost one = world.get(1);
    DesiredTunnel before = tunnels(one).getFirst();
    int lost = Objects.requireNonNull(before.outbound()).spi();
    // The data plane says so each time it looks, until no plan has them any more.
    for (int i = 0; i < 3; i++) {
      one.put(new HostInput.KeysLost(before.peer(), Set.of(lost)));
    }
    world.until(
        "host 1 sends on another",
        () -> Objects.requireNonNull(tunnels(one).getFirst().outbound()).spi() != lost);
    int renewed = Objects.requireNonNull(tunnels(one).getFirst().outbound()).spi();
    one.put(new HostInput.KeysLost(before.peer(), Set.of(lost)));
    world.run(10_000);
    assertThat(Objects.requireNonNull(tunnels(one).getFirst().outbound()).spi())
        .as("once is enough")
        .isEqualTo(renewed);
  }

  @Test
  void associationsAreDroppedWhenThePeerLeaves() {
    world.founded().joined(2, 1);
    bothKeyed();
    world.await(world.leaving(2)).granted();
    world.until("host 1 has no tunnel", () -> tunnels(world.get(1)).isEmpty());
    assertThat(world.get(1).core().tunnelKeys()).isEmpty();
  }

  @Test
  void aPeerThatComesBackAtAnotherAddressGetsANewExchange() {
    world.founded().joined(2, 1);
    bothKeyed();
    world.get(2).crash();
    world.get(2).address = ModelNetwork.address(102);
    world.get(2).restart();
    bothKeyed();
    assertThat(tunnels(world.get(1))).hasSize(1);
  }

  @Test
  void aPeerThatRestartsAtTheSameAddressGetsNewKeys() {
    world.founded().joined(2, 1);
    bothKeyed();
    var before = tunnels(world.get(1)).getFirst().outbound();
    world.get(2).restart();
    bothKeyed();
    world.until(
        "host 1 sends with other keys",
        () -> {
          var now = tunnels(world.get(1)).getFirst().outbound();
          return now != null && before != null && now.spi() != before.spi();
        });
  }

  @Test
  void wipedHostsKeysAreDroppedWhenItReturnsWithANewIdentity_INV_SEC_2() {
    world.founded().joined(2, 1);
    bothKeyed();
    SimHost wiped = world.get(2);
    wiped.crash();
    world.until("host 1 holds it dead", () -> world.get(1).saw("member-failed"));
    world.joinedAt(4, 1, wiped.address);
    world.until("host 1 has keys with the new host", () -> keyed(world.get(1), world.get(4)));
    world.run(5_000);
    assertThat(world.get(1).core().tunnelKeys())
        .extracting(TunnelKeyStatus::peer)
        .containsExactly(world.get(4).id);
    assertThat(tunnels(world.get(1))).hasSize(1);
  }

  private List<Integer> allSpis() {
    return world.live().stream()
        .flatMap(host -> host.core().tunnelKeys().stream())
        .map(TunnelKeyStatus::spiOut)
        .toList();
  }

  @Test
  void anEpochReplacesEveryKeyAlsoAmongHostsThatHearOfItLate() {
    world.grown(5).run(10_000);
    List<Integer> before = allSpis();
    world.network.cut(4, 5);
    world.submit(1, new BeginTunnelEpoch());
    world.run(30_000);
    assertThat(allSpis()).filteredOn(spi -> !before.contains(spi)).hasSize(6);

    world.network.heal();
    world.run(60_000);
    assertThat(allSpis()).hasSize(20).doesNotContain(0).doesNotContainAnyElementsOf(before);
    assertThat(world.get(5).registry().tunnelEpoch()).isEqualTo(1);
  }
}
