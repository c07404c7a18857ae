package io.weft.gossip.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.Detector;
import io.weft.gossip.GossipConfig;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.link.LinkInput;
import io.weft.gossip.wire.MemberItem;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GossipCoreTest {

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5, 10})
  void nodesThatJoinBySeedKnowEachOtherWithNameAddressAndLabels(int n) {
    Cluster cluster = new Cluster(n).start(n);
    assertThat(cluster.secondsToConverge(4)).isNotNegative();
    cluster.seconds(10);
    Member last = cluster.get(1).core.member(Cluster.id(n)).orElseThrow();
    assertThat(last.name()).isEqualTo("host-" + n);
    assertThat(last.address()).isEqualTo(Cluster.address(n));
    assertThat(last.labels()).containsEntry("host", "h" + n);
    assertThat(last.rttMillis()).isBetween(0.5, 10.0);
    assertThat(cluster.get(n).core.members()).extracting(Member::id).isSorted().hasSize(n);
  }

  @RepeatedTest(10)
  void bothSidesOfACutFindTheOthersSuspectedAndThenFailedInThreeHosts(RepetitionInfo info) {
    Cluster cluster = new Cluster(info.getCurrentRepetition()).start(3);
    cluster.seconds(20.0 + info.getCurrentRepetition() * 0.13);
    cluster.isolate(3);
    cluster.seconds(8.5);
    assertThat(
            cluster.get(1).saw(GossipEvent.MemberSuspected.class, 3)
                || cluster.get(2).saw(GossipEvent.MemberSuspected.class, 3))
        .isTrue();
    for (int n : new int[] {1, 2}) {
      assertThat(cluster.get(n).stateOf(3)).isEqualTo(MemberState.FAILED);
      assertThat(cluster.get(n).stateOf(3 - n)).isEqualTo(MemberState.ALIVE);
      assertThat(cluster.get(3).saw(GossipEvent.MemberSuspected.class, n)).isTrue();
      assertThat(cluster.get(3).stateOf(n)).isEqualTo(MemberState.FAILED);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {15, 120, 7_200})
  void aHealedNetworkReconvergesUnaidedWithinSecondsHoweverLongTheCutWasINVMEM5(long seconds) {
    Cluster cluster = new Cluster(seconds).start(5);
    cluster.seconds(10);
    cluster.get(1).put("ep/1", "before");
    cluster.isolate(1);
    cluster.isolate(2);
    cluster.network.heal(Cluster.address(1), Cluster.address(2));
    cluster.seconds((double) seconds);
    cluster.get(1).put("ep/1", "minority");
    cluster.get(4).put("ep/4", "majority");
    assertThat(cluster.get(3).stateOf(1)).isEqualTo(MemberState.FAILED);
    assertThat(cluster.get(1).stateOf(2)).isEqualTo(MemberState.ALIVE);
    assertThat(cluster.get(3).read(1, "ep/1")).isNull();
    cluster.nodes.forEach(n -> n.events.clear());
    cluster.network.healAll();
    assertThat(cluster.secondsToConverge(6)).isNotNegative();
    assertThat(cluster.get(3).saw(GossipEvent.MemberRejoined.class, 1)).isTrue();
    assertThat(cluster.get(3).read(1, "ep/1")).isEqualTo("minority");
    assertThat(cluster.get(2).read(4, "ep/4")).isEqualTo("majority");
    // Hearsay of the other side does not make suspects of those who were never away.
    assertThat(cluster.get(3).saw(GossipEvent.MemberFailed.class, 4)).isFalse();
    cluster.nodes.forEach(n -> n.events.clear());
    cluster.seconds(30);
    assertThat(cluster.nodes.stream().flatMap(n -> n.events.stream())).isEmpty();
  }

  @Test
  void allMembersDetectAPermanentlyStoppedNode_INV_MEM_1() {
    Cluster cluster = new Cluster(7).start(10);
    cluster.seconds(20);
    cluster.get(4).kill();
    cluster.seconds(18);
    for (Cluster.Node n : cluster.nodes) {
      if (!n.dead) {
        assertThat(n.stateOf(4)).isEqualTo(MemberState.FAILED);
      }
    }
  }

  /** Uncorroborated, a suspicion among forty lasts at least 6.4 s. */
  @Test
  @Tag("slow")
  void independentProbesConfirmATrueSuspicionQuickly() {
    for (int seed = 1; seed <= 9; seed++) {
      Cluster cluster = new Cluster(seed);
      cluster.withLinks = false;
      cluster.start(40).seconds(30);
      cluster.get(4).kill();
      while (cluster.noneHolds(4, MemberState.SUSPECT)) {
        cluster.seconds(0.1);
      }
      cluster.seconds(4.5);
      for (Cluster.Node n : cluster.nodes) {
        if (!n.dead) {
          assertThat(n.core.members())
              .filteredOn(m -> m.state() != MemberState.ALIVE)
              .singleElement()
              .matches(m -> m.id().equals(Cluster.id(4)) && m.state() == MemberState.FAILED);
        }
      }
    }
  }

  /**
   * A process that is killed and starts again, as a service manager does it: it may be called
   * failed in between, as it has, but at once alive when it is back, and nobody else is accused.
   */
  @ParameterizedTest
  @ValueSource(doubles = {0.3, 1, 2, 3, 4, 6})
  @Tag("slow")
  void quickRestartIsSeenWithinASecondWithoutFalseSuspicions(double away) {
    for (int seed = 1; seed <= 6; seed++) {
      Cluster cluster = new Cluster(seed);
      cluster.withLinks = seed % 2 == 0;
      cluster.start(20).seconds(20 + 0.17 * seed);
      cluster.nodes.forEach(n -> n.events.clear());
      cluster.get(4).kill();
      cluster.seconds(away);
      cluster.node(4, 2, Cluster.address(4)).join(Cluster.address(1));
      assertThat(cluster.secondsToConverge(1.2)).as("seed %d", seed).isNotNegative();
      cluster.seconds(30);
      assertThat(cluster.converged()).isTrue();
      assertThat(cluster.nodes)
          .allSatisfy(n ->
              assertThat(n.events)
                  .filteredOn(e ->
                      e instanceof GossipEvent.MemberSuspected
                          || e instanceof GossipEvent.MemberFailed)
                  .allMatch(
                      e -> e.member().id().equals(Cluster.id(4)) && e.member().generation() == 1));
    }
  }

  /** Lifeguard, section IV-A: a node that does badly itself probes less often. */
  @Test
  @Tag("slow")
  void memberThatGetsFewAcksAccusesLess() {
    Detector without = new Detector(false, true, true, true, true, true);
    assertThat(2 * accusationsAmongHeavyLoss(Detector.WEFT))
        .isLessThan(accusationsAmongHeavyLoss(without));
  }

  private static long accusationsAmongHeavyLoss(Detector detector) {
    Cluster cluster = new Cluster(27);
    cluster.withLinks = false;
    cluster.config = GossipConfig.defaults().withDetector(detector);
    cluster.start(40).seconds(20);
    cluster.network.loseDatagrams(0.7);
    cluster.seconds(20);
    return cluster.nodes.stream()
        .flatMap(n -> n.events.stream())
        .filter(e -> e.cause().startsWith("no response"))
        .count();
  }

  @Test
  void aPausedNodeRefutesItsSuspicionWithAHigherIncarnationOfItsOwnINVMEM3() {
    Cluster cluster = new Cluster(8).start(3);
    cluster.seconds(20);
    cluster.isolate(2);
    while (cluster.get(1).stateOf(2) != MemberState.SUSPECT) {
      cluster.seconds(0.1);
    }
    cluster.network.healAll();
    cluster.seconds(4);
    assertThat(cluster.get(1).saw(GossipEvent.MemberRefuted.class, 2)).isTrue();
    assertThat(cluster.get(1).stateOf(2)).isEqualTo(MemberState.ALIVE);
    assertThat(cluster.get(1).core.member(Cluster.id(2)).orElseThrow().incarnation())
        .isEqualTo(cluster.get(2).core.self().incarnation())
        .isPositive();
  }

  @Test
  void leavingMemberIsImmediatelyLeftAndNeverFailed() {
    Cluster cluster = new Cluster(9).start(4);
    cluster.get(4).put("ep/4", "x");
    cluster.seconds(10);
    cluster.get(4).input(new GossipInput.Leave());
    cluster.seconds(2);
    assertThat(cluster.get(4).left).isTrue();
    cluster.get(4).kill();
    cluster.seconds(30);
    for (int n = 1; n <= 3; n++) {
      assertThat(cluster.get(n).stateOf(4)).isEqualTo(MemberState.LEFT);
      assertThat(cluster.get(n).saw(GossipEvent.MemberFailed.class, 4)).isFalse();
      assertThat(cluster.get(n).read(4, "ep/4")).isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"quick", "failed", "left"})
  void higherGenerationSupersedesAllEarlierState(String before) {
    Cluster cluster = new Cluster(10).start(3);
    cluster.get(3).put("ep/old", "old");
    cluster.get(3).put("ep/kept", "old");
    cluster.seconds(10);
    Cluster.Node old = cluster.get(3);
    if (before.equals("left")) {
      old.input(new GossipInput.Leave());
      cluster.seconds(2);
    }
    old.kill();
    cluster.seconds(before.equals("quick") ? 0.5 : 20);
    assertThat(cluster.get(1).stateOf(3))
        .isEqualTo(
            before.equals("quick")
                ? MemberState.ALIVE
                : before.equals("failed") ? MemberState.FAILED : MemberState.LEFT);
    PeerAddress moved = PeerAddress.parse("10.0.1.3:7940");
    Cluster.Node fresh = cluster.node(3, 2, moved);
    fresh.put("ep/kept", "new");
    fresh.join(Cluster.address(2));
    assertThat(cluster.secondsToConverge(3)).isNotNegative();
    cluster.seconds(35); // what it did not bring again is shown for a while
    for (int n = 1; n <= 2; n++) {
      Member m = cluster.get(n).core.member(Cluster.id(3)).orElseThrow();
      assertThat(m.generation()).isEqualTo(2);
      assertThat(m.address()).isEqualTo(moved);
      assertThat(cluster.get(n).read(3, "ep/old")).isNull();
      assertThat(cluster.get(n).read(3, "ep/kept")).isEqualTo("new");
    }
  }

  @Test
  void recordsOutliveARestartThatIsCutShort_INV_NET_4() {
    Cluster cluster = new Cluster(10).start(3);
    cluster.get(3).put("ep/kept", "old");
    cluster.seconds(10);
    cluster.get(3).kill();
    Cluster.Node brief = cluster.node(3, 2, Cluster.address(3));
    brief.join(Cluster.address(2));
    cluster.seconds(2);
    brief.kill();
    cluster.seconds(120);
    assertThat(cluster.get(1).core.member(Cluster.id(3)).orElseThrow().generation()).isEqualTo(2);
    assertThat(cluster.get(1).core.lastRecords(Cluster.id(3), "ep/")).containsOnlyKeys("ep/kept");
    cluster.node(3, 3, Cluster.address(3)).join(Cluster.address(2));
    cluster.seconds(70);
    assertThat(cluster.get(1).read(3, "ep/kept")).as("obsolete once its owner is back").isNull();
  }

  @Test
  void nodeWithARolledBackDiskExceedsItsKnownGeneration() {
    Cluster cluster = new Cluster(11);
    cluster.node(1, 5, Cluster.address(1));
    cluster.node(2, 5, Cluster.address(2)).join(Cluster.address(1));
    cluster.seconds(5);
    cluster.get(2).kill();
    cluster.seconds(1);
    Cluster.Node back = cluster.node(2, 3, Cluster.address(2));
    back.put("k", "v");
    back.join(Cluster.address(1));
    assertThat(cluster.secondsToConverge(6)).isNotNegative();
    assertThat(back.core.self().generation()).isEqualTo(6);
    assertThat(cluster.get(1).read(2, "k")).isEqualTo("v");
  }

  @Test
  void aRecordIsEverywhereWithinASecondWithoutLinks() {
    Cluster cluster = new Cluster(12);
    cluster.withLinks = false;
    cluster.start(10);
    cluster.seconds(10);
    cluster.get(3).put("ep/a", "1");
    cluster.seconds(1);
    for (Cluster.Node n : cluster.nodes) {
      assertThat(n.read(3, "ep/a")).isEqualTo("1");
    }
    cluster.get(3).input(new GossipInput.RemoveRecord("ep/a"));
    cluster.seconds(1);
    for (Cluster.Node n : cluster.nodes) {
      assertThat(n.read(3, "ep/a")).isNull();
    }
  }

  @Test
  void memberThatMissedTheTombstoneDoesNotResurrectARecord_INV_SYN_2() {
    Cluster cluster = new Cluster(13);
    cluster.config = GossipConfig.defaults().withRetention(60_000, 20_000);
    cluster.start(4);
    for (int i = 0; i < 30; i++) {
      cluster.get(1).put("ep/" + i, "v" + i);
    }
    cluster.seconds(10);
    assertThat(cluster.get(4).read(1, "ep/7")).isEqualTo("v7");
    cluster.isolate(4);
    cluster.seconds(10);
    cluster.get(1).input(new GossipInput.RemoveRecord("ep/7"));
    cluster.get(1).put("ep/8", "changed");
    cluster.seconds(300);
    cluster.network.healAll();
    assertThat(cluster.secondsToConverge(10)).isNotNegative();
    cluster.seconds(60);
    for (Cluster.Node n : cluster.nodes) {
      assertThat(n.core.records("ep/").get(Cluster.id(1))).hasSize(29).doesNotContainKey("ep/7");
      assertThat(n.read(1, "ep/8")).isEqualTo("changed");
    }
  }

  @Test
  void staleGossipDoesNotResurrectAForgottenMember_INV_SYN_2() {
    Cluster cluster = new Cluster(14);
    cluster.config = GossipConfig.defaults().withRetention(30_000, 20_000);
    cluster.start(4);
    cluster.get(4).put("ep/4", "x");
    cluster.seconds(10);
    cluster.isolate(3);
    cluster.seconds(20);
    cluster.get(4).input(new GossipInput.Leave());
    cluster.seconds(3);
    cluster.get(4).kill();
    cluster.seconds(60);
    assertThat(cluster.get(1).stateOf(4)).isNull();
    cluster.network.healAll();
    cluster.seconds(30);
    assertThat(cluster.get(1).stateOf(4)).isNull();
    assertThat(cluster.get(1).read(4, "ep/4")).isNull();
  }

  @Test
  void aRecordThatFitsNoDatagramGoesByLinkAndHoldsUpNobodyElseINVSYN3() {
    Cluster cluster = new Cluster(15).start(5);
    cluster.seconds(5);
    cluster.get(2).put("big", "x".repeat(60_000));
    cluster.get(2).put("after", "small");
    cluster.get(3).put("other", "small");
    assertThat(cluster.secondsToConverge(5)).isNotNegative();
    assertThat(cluster.get(5).read(2, "big")).hasSize(60_000);
    assertThat(cluster.get(5).read(2, "after")).isEqualTo("small");
    assertThat(cluster.largestDatagram).isLessThanOrEqualTo(cluster.config.datagramBudgetBytes());
  }

  /** Records must still spread on a path that drops datagrams of the configured size. */
  @Test
  void aPathThatLosesLargeDatagramsKeepsNobodyBehindINVSYN1() {
    Cluster cluster = new Cluster(24).start(12);
    cluster.seconds(10);
    cluster.pathBytes = 300;
    cluster.get(2).put("ep/1", "x".repeat(300));
    // Some four rounds of the periodic comparison, whose partners are drawn.
    assertThat(cluster.secondsToConverge(60)).isNotNegative();
    assertThat(cluster.get(9).read(2, "ep/1")).hasSize(300);
  }

  /** A returning member must reach its one live seed, however many of the others have moved. */
  @Test
  void deadSeedsDoNotStarveALiveSeed_INV_MEM_5() {
    Cluster cluster = new Cluster(25);
    cluster.withLinks = false;
    cluster.node(99, 1, Cluster.address(99));
    PeerAddress[] seeds = new PeerAddress[20];
    for (int i = 0; i < 19; i++) {
      seeds[i] = Cluster.address(50 + i);
    }
    seeds[19] = Cluster.address(99);
    Cluster.Node back = cluster.node(1, 1, Cluster.address(1));
    cluster.isolate(99);
    back.join(seeds);
    cluster.seconds(60);
    assertThat(cluster.get(1).stateOf(99)).isNull();
    cluster.network.healAll();
    assertThat(cluster.secondsToConverge(20)).isNotNegative();
  }

  @Test
  void peerKnownOnlyByLinkIsGreetedOverTheLink_INV_MEM_5() {
    Cluster cluster = new Cluster(26);
    cluster.network.loseDatagrams(1.0);
    cluster.node(1, 1, Cluster.address(1));
    cluster.node(2, 1, Cluster.address(2)).linkInput(new LinkInput.Seed(Cluster.address(1)));
    assertThat(cluster.secondsToConverge(10)).isNotNegative();
  }

  @Test
  void manyRecordsReachALateJoinerByDatagramsAloneInPiecesINVSYN3() {
    Cluster cluster = new Cluster(16);
    cluster.withLinks = false;
    cluster.start(3);
    for (int i = 0; i < 300; i++) {
      cluster.get(1).put("ep/" + i, "value-" + i);
      cluster.get(2).put("ep/" + i, "value-" + i);
    }
    cluster.seconds(10);
    cluster.node(4, 1, Cluster.address(4)).join(Cluster.address(3));
    assertThat(cluster.secondsToConverge(20)).isNotNegative();
    assertThat(cluster.get(4).core.records("ep/").get(Cluster.id(2))).hasSize(300);
    assertThat(cluster.largestDatagram).isLessThanOrEqualTo(cluster.config.datagramBudgetBytes());
  }

  /** A message that told of such a part was dropped whole, with the answer to a probe in it. */
  @Test
  void aPartOfWhatTombstonesWereDroppedOfSpoilsNoMessage() {
    Cluster cluster = new Cluster(31);
    cluster.config = GossipConfig.defaults().withRetention(60_000, 20_000);
    cluster.withLinks = false;
    cluster.start(3);
    for (int i = 0; i < 60; i++) {
      cluster.get(1).put("ep/" + i, "value-".repeat(30) + i);
    }
    cluster.get(1).put("ep/short", "x");
    cluster.get(1).input(new GossipInput.RemoveRecord("ep/short"));
    cluster.seconds(60);
    cluster.network.delay(80, 120); // so that it has a part for as long as some updates take
    cluster.node(4, 1, Cluster.address(4)).join(Cluster.address(3));
    assertThat(cluster.secondsToConverge(30)).isNotNegative();
    assertThat(cluster.get(4).core.counts().deltasCutShort()).isPositive();
    assertThat(cluster.get(4).core.records("ep/").get(Cluster.id(1))).hasSize(60);
    assertThat(cluster.nodes).allMatch(node -> node.core.malformed().isEmpty());
  }

  /** Its first probes do not wait until the others' rounds are over (SWIM, section 4.3). */
  @Test
  @Tag("slow")
  void newMembersFailureIsDetectedAsFastAsAnyOther() {
    double seconds = 0;
    for (long seed = 1; seed <= 24; seed++) {
      Cluster cluster = new Cluster(seed);
      cluster.withLinks = false;
      cluster.start(30);
      cluster.seconds(60);
      cluster.node(31, 1, Cluster.address(31)).join(Cluster.address(1));
      cluster.seconds(6);
      cluster.get(31).kill();
      while (cluster.nodes.stream().anyMatch(n -> !n.dead && n.stateOf(31) != MemberState.FAILED)) {
        cluster.seconds(0.1);
        seconds += 0.1;
      }
    }
    assertThat(seconds / 24).isLessThan(5.5);
  }

  @Test
  void fivePercentLossFailsNobodyAndLosesNothing() {
    Cluster cluster = new Cluster(17);
    cluster.network.loseDatagrams(0.05);
    cluster.start(10);
    cluster.seconds(10);
    for (int round = 0; round < 20; round++) {
      cluster.get(1 + round % 10).put("k" + round, "v");
      cluster.seconds(10);
    }
    assertThat(cluster.secondsToConverge(10)).isNotNegative();
    assertThat(
            cluster.nodes.stream()
                .flatMap(n -> n.events.stream())
                .filter(GossipEvent.MemberFailed.class::isInstance))
        .isEmpty();
  }

  @Test
  void aMemberWhoseDatagramsAreLostStaysAliveByItsLinkAndItIsSaid() {
    Cluster cluster = new Cluster(18).start(3);
    cluster.seconds(10);
    cluster.network.loseDatagrams(1.0);
    cluster.seconds(60);
    assertThat(cluster.nodes)
        .allSatisfy(n ->
            assertThat(n.events.stream().filter(GossipEvent.MemberFailed.class::isInstance))
                .isEmpty());
    assertThat(
            cluster.get(1).events.stream()
                .filter(GossipEvent.MemberUpdated.class::isInstance)
                .map(GossipEvent::cause))
        .contains("answers over its link only: its UDP seems blocked");
  }

  @Test
  void aPathIsToldOfAsChangedWhenSeveralAnswersInARowSaySoAndNotForAPingThatWasLost() {
    Cluster cluster = new Cluster(18).start(3);
    cluster.seconds(10);
    for (int i = 0; i < 10; i++) {
      cluster.network.loseDatagrams(1.0);
      cluster.seconds(1.5);
      cluster.network.loseDatagrams(0);
      cluster.seconds(10);
    }
    assertThat(pathsTold(cluster)).isEmpty();
    cluster.network.loseDatagrams(1.0);
    cluster.seconds(60);
    cluster.network.loseDatagrams(0);
    cluster.seconds(60);
    assertThat(pathsTold(cluster))
        .hasSize(2 * 3 * 2) // each of the three of both others, once there and once back
        .contains("answers over its link only: its UDP seems blocked", "reachable over UDP again");
  }

  private static List<String> pathsTold(Cluster cluster) {
    return cluster.nodes.stream()
        .flatMap(n -> n.events.stream())
        .filter(GossipEvent.MemberUpdated.class::isInstance)
        .map(GossipEvent::cause)
        .filter(cause -> cause.contains("UDP"))
        .toList();
  }

  @Test
  void aQuietClusterIsQuiet() {
    Cluster cluster = new Cluster(19).start(10);
    cluster.seconds(30);
    long before = cluster.datagrams;
    cluster.seconds(60);
    double perNodeAndSecond = (cluster.datagrams - before) / 600.0;
    // One ping, its answer, and a digest every ten seconds.
    assertThat(perNodeAndSecond).isBetween(1.9, 2.5);
  }

  @Test
  void labelsAndAddressCanChangeWhileRunning() {
    Cluster cluster = new Cluster(20).start(3);
    cluster.seconds(5);
    TreeMap<String, String> labels = new TreeMap<>();
    labels.put("zone", "b");
    cluster.get(2).input(new GossipInput.SetLabels(labels));
    cluster.seconds(2);
    assertThat(cluster.get(3).core.member(Cluster.id(2)).orElseThrow().labels()).isEqualTo(labels);
    assertThat(cluster.get(3).saw(GossipEvent.MemberUpdated.class, 2)).isTrue();
  }

  @Test
  void anOperatorMayDeclareAFailedMemberToHaveLeft() {
    Cluster cluster = new Cluster(21).start(4);
    cluster.seconds(5);
    cluster.get(4).kill();
    cluster.seconds(20);
    cluster.get(1).input(new GossipInput.ForceLeave(Cluster.id(4)));
    cluster.seconds(2);
    for (int n : List.of(1, 2, 3)) {
      assertThat(cluster.get(n).stateOf(4)).isEqualTo(MemberState.LEFT);
    }
  }

  @Test
  void liveMemberForcedToLeaveReturnsInANewGenerationWithItsRecords_INV_SYN_1() {
    Cluster cluster = new Cluster(22).start(4);
    cluster.seconds(5);
    cluster.get(4).put("a", "1");
    cluster.seconds(2);
    long life = cluster.get(1).core.member(Cluster.id(4)).orElseThrow().generation();
    cluster.isolate(4);
    cluster.seconds(20);
    cluster.get(1).input(new GossipInput.ForceLeave(Cluster.id(4)));
    cluster.network.healAll();
    cluster.seconds(15);
    for (int n : List.of(1, 2, 3)) {
      var member = cluster.get(n).core.member(Cluster.id(4)).orElseThrow();
      assertThat(member.state()).isEqualTo(MemberState.ALIVE);
      assertThat(member.generation()).isGreaterThan(life);
      assertThat(cluster.get(n).read(4, "a")).isEqualTo("1");
    }
  }

  @Test
  void onlyANewGenerationOverridesLeft_INV_SYN_1() {
    MemberItem alive =
        new MemberItem(Cluster.id(2), "n2", Cluster.address(2), MemberState.ALIVE, 0, 1, null);
    MemberItem left = alive.with(MemberState.LEFT, null);
    assertThat(left.precedence(alive.alive(1, 7))).isPositive();
    assertThat(alive.alive(1, 7).precedence(left)).isNegative();
    assertThat(alive.alive(2, 0).precedence(left)).isPositive();
  }
}
