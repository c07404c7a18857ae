package io.weft.overlay.tunnelhealth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a path is held to be, and how soon. */
class PathCoreTest {
  private static List<PathState> states(TwoWays.Host host) {
    return host.changes.stream().map(PathStatus::state).toList();
  }

  @Test
  void aPathThatCarriesFullFramesIsUpAtTheFirstAnswer() {
    TwoWays world = new TwoWays(1);
    world.one.knows(world.two);
    world.two.knows(world.one);
    assertThat(world.one.status().state()).isEqualTo(PathState.CONNECTING);
    world.run(10);
    PathStatus status = world.one.status();
    assertThat(status.state()).isEqualTo(PathState.UP);
    assertThat(status.passesBytes()).isEqualTo(TwoWays.FULL_BYTES);
    assertThat(status.rttNanos()).isEqualTo(2 * TwoWays.MILLI);
    assertThat(world.one.measured).isPositive();
    world.run(600_000);
    assertThat(states(world.one)).containsExactly(PathState.UP);
    assertThat(world.one.status().lossPercent()).isZero();
  }

  @Test
  void withoutNewKeysItFindsWhetherInheritedOnesWork_INV_NET_4() {
    TwoWays world = new TwoWays(1);
    world.one.knows(world.two, MemberState.ALIVE, false, TwoWays.FULL_BYTES);
    world.two.knows(world.one, MemberState.ALIVE, false, TwoWays.FULL_BYTES);
    world.run(2_000);
    assertThat(world.one.sentBytes).isZero();
    world.run(60_000);
    assertThat(world.one.status().passesBytes()).isPositive();
    world.one.out.cut = true;
    world.run(5_000);
    assertThat(world.one.status().passesBytes()).isZero();
    assertThat(world.one.status().state()).isEqualTo(PathState.CONNECTING);
  }

  @Test
  void aDownPathIsRetriedSoonAfterStarvationEnds() {
    TwoWays world = new TwoWays(1).connected();
    world.one.step(new PathInput.Peers(List.of(world.one.status().peer()), 16));
    world.one.out.cut = true;
    world.until(world.one, PathState.DOWN, 120_000);
    world.one.out.cut = false;
    world.one.knows(world.two);
    assertThat(world.until(world.one, PathState.UP, 60_000)).isLessThan(4_000);
  }

  @Test
  void aPeerWhoseKeysComeLaterIsNotCalledDown() {
    TwoWays world = new TwoWays(1);
    world.one.knows(world.two);
    world.run(5_000);
    world.two.knows(world.one);
    world.run(5_000);
    assertThat(states(world.one)).containsExactly(PathState.UP);
  }

  @Test
  void aCutPathIsDownWithinSecondsAndComesBackByItself() {
    TwoWays world = new TwoWays(2).connected();
    world.one.out.cut = true;
    assertThat(world.until(world.one, PathState.DOWN, 10_000)).isLessThanOrEqualTo(9_500);
    world.until(world.two, PathState.DOWN, 10_000);
    assertThat(world.one.status().lossPercent()).isEqualTo(100);
    // What goes from one to two is lost, what comes back is not: this tells them apart.
    world.run(10_000);
    assertThat(world.one.status().heard()).isTrue();
    assertThat(world.two.status().heard()).isFalse();
    world.one.out.cut = false;
    assertThat(world.until(world.one, PathState.UP, 10_000)).isLessThanOrEqualTo(3_500);
    world.until(world.two, PathState.UP, 4_000);
    world.run(10_000);
    assertThat(world.one.status().lossPercent()).isZero();
    assertThat(states(world.one)).containsExactly(PathState.UP, PathState.DOWN, PathState.UP);
  }

  @ParameterizedTest
  @ValueSource(ints = {1404, 1400, 1356, 1280, 1000, 576, 100, 68})
  void aBlackHoleIsFoundAndMeasuredInItsDirectionOnly(int mtu) {
    TwoWays world = new TwoWays(3).connected();
    world.one.out.mtu = mtu;
    world.until(world.one, PathState.DEGRADED, 22_000);
    assertThat(world.one.status().passesBytes()).isEqualTo(mtu);
    assertThat(world.two.status().state()).isEqualTo(PathState.UP);
    world.run(120_000);
    assertThat(states(world.one)).containsExactly(PathState.UP, PathState.DEGRADED);
    assertThat(world.one.status().lossPercent()).isZero();
    world.one.out.mtu = TwoWays.FULL_BYTES;
    world.until(world.one, PathState.UP, 15_000);
  }

  @Test
  void usersTrafficBringsABlackHoleToLightSooner() {
    TwoWays world = new TwoWays(4).connected();
    world.one.out.mtu = 1300;
    world.one.step(new PathInput.Active(world.two.address));
    assertThat(world.until(world.one, PathState.DEGRADED, 22_000)).isLessThanOrEqualTo(6_000);
  }

  @Test
  void anActiveTunnelIsSilentLongBeforeItIsDown() {
    TwoWays world = new TwoWays(11).connected();
    world.one.step(new PathInput.Active(world.two.address));
    world.run(10);
    world.one.out.cut = true;
    world.run(900);
    assertThat(world.one.status().silent()).isTrue();
    assertThat(world.one.status().state()).isEqualTo(PathState.UP);
    world.one.out.cut = false;
    world.run(400);
    assertThat(world.one.status().silent()).isFalse();
  }

  @Test
  void smallerMtuBlackHoleIsReportedAgainAndALowerMtuClearsIt() {
    TwoWays world = new TwoWays(5).connected();
    world.one.out.mtu = 1300;
    world.until(world.one, PathState.DEGRADED, 22_000);
    world.one.out.mtu = 1200;
    world.run(30_000);
    assertThat(world.one.changes.getLast().passesBytes()).isEqualTo(1200);
    world.one.knows(world.two, MemberState.ALIVE, true, 1200);
    world.until(world.one, PathState.UP, 3_000);
  }

  @Test
  void aPeerThatMembershipHoldsFailedIsDownAndLeftAlone() {
    TwoWays world = new TwoWays(6).connected();
    world.one.knows(world.two, MemberState.FAILED, true, TwoWays.FULL_BYTES);
    assertThat(world.one.status().state()).isEqualTo(PathState.DOWN);
    world.two.out.cut = true;
    long before = world.one.sentBytes;
    world.run(60_000);
    assertThat(world.one.sentBytes - before).isLessThan(60L * 40 * ProbePacket.ANSWER_BYTES);
    world.two.out.cut = false;
    world.one.knows(world.two);
    world.until(world.one, PathState.UP, 5_000);
  }

  @ParameterizedTest
  @ValueSource(longs = {200, 500, 700})
  void aLongWayIsNotADeadOne(long latencyMillis) {
    TwoWays world = new TwoWays(7);
    world.one.out.latencyMillis = latencyMillis;
    world.two.out.latencyMillis = latencyMillis;
    world.connected();
    world.run(300_000);
    assertThat(states(world.one)).containsExactly(PathState.UP);
    assertThat(world.one.status().lossPercent()).isZero();
  }

  @Test
  void lossIsMeasuredAndIsNoReasonToFlap() {
    TwoWays world = new TwoWays(8).connected();
    world.one.out.loss = 0.2;
    world.run(1_200_000);
    assertThat(states(world.one)).containsExactly(PathState.UP);
    assertThat(world.one.status().lossPercent()).isBetween(5, 40);
  }

  @Test
  void lossOnALateHostIsForgottenWhenItRecovers() {
    TwoWays world = new TwoWays(8).connected();
    world.one.step(new PathInput.Peers(List.of(world.one.status().peer()), 16));
    world.one.out.loss = 0.3;
    world.run(600_000);
    assertThat(world.one.status().lossPercent()).isBetween(10, 60);

    world.one.out.loss = 0;
    world.one.knows(world.two);
    world.run(30_000);

    assertThat(world.one.status().lossPercent()).isZero();
  }

  @Test
  void anIdleTunnelCostsLittle() {
    TwoWays world = new TwoWays(9).connected();
    long before = world.one.sentBytes;
    world.run(600_000);
    // Bytes per second, without the IP and UDP headers.
    assertThat((world.one.sentBytes - before) / 600).isBetween(90L, 120L);
  }

  @Test
  void answersToWhatWasNeverAskedChangeNothing() {
    TwoWays world = new TwoWays(10).connected();
    world.one.out.cut = true;
    for (int i = 0; i < 1_000; i++) {
      byte[] forged = ProbePacket.answerTo(new ProbePacket(false, i, TwoWays.FULL_BYTES));
      world.one.step(new PathInput.Packet(world.two.address, forged));
      world.one.step(new PathInput.Packet(world.two.address, new byte[i % 70]));
      world.run(20);
    }
    assertThat(world.one.status().state()).isEqualTo(PathState.DOWN);
  }
}
