package io.weft.overlay.registry.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.registry.atomix.proto.Frame;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Slow and stopping leaders, in virtual time. Voter 1 leads at first. */
class LeaderTransferTest {
  enum Resource {
    DISK,
    CPU,
    NETWORK
  }

  private final VirtualCluster cluster = new VirtualCluster(7);

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({
    "3, DISK, 400",
    "5, DISK, 3000",
    "3, CPU, 400",
    "5, CPU, 400",
    "5, NETWORK, 200",
    "3, NETWORK, 1500"
  })
  void aGraduallySlowedLeaderIsReplacedOnce(int voters, Resource resource, long millis) {
    long term = start(voters);
    degrade(List.of(1), resource, millis);
    write(20);
    assertThat(cluster.get(1).leads()).isFalse();

    cluster.world.run(60_000); // its log catches up, so it could win again
    assertThat(term()).isEqualTo(term + 1);
    assertCommitsWithin(50);
  }

  @ParameterizedTest
  @CsvSource({"3, DISK, 400", "5, DISK, 600", "3, CPU, 200", "3, NETWORK, 700"})
  void equallySlowVotersKeepTheirLeader(int voters, Resource resource, long millis) {
    long term = start(voters);
    degrade(cluster.nodes.keySet(), resource, millis);
    write(120);
    assertThat(term()).isEqualTo(term);
  }

  @Test
  void slownessThatFollowsTheLeaderMovesItOncePerVoter() {
    long term = start(3);
    for (int second = 0; second < 150; second++) {
      cluster.nodes.forEach((n, node) -> cluster.linkMillis.put(n, node.leads() ? 200L : 0L));
      write(1);
    }
    assertThat(term()).isEqualTo(term + 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, 2_000, 3_500})
  void pastDelaysDoNotProlongAFailover(int millis) {
    start(3);
    degrade(cluster.nodes.keySet(), Resource.NETWORK, millis);
    cluster.world.run(60_000);
    cluster.kill(cluster.numberOf(cluster.leader()));
    cluster.linkMillis.clear();
    cluster.world.run(millis + 8_000);
    assertThat(VirtualCluster.leaderNow(cluster.nodes.values())).isNotNull();
  }

  @ParameterizedTest
  @CsvSource({"3, 0", "5, 0", "3, 20"})
  void aPlannedStopNeedsNoElectionTimeout(int voters, int pendingWrites) {
    long term = start(voters);
    cluster.world.run(20_000);
    for (int i = 0; i < pendingWrites; i++) {
      var _ = cluster.get(2).engine.submit(new byte[] {(byte) ('A' + i)});
      cluster.world.run(1);
    }
    assertThat(cluster.world.runUntil(cluster.get(1).engine.handOver()::isDone, 100)).isTrue();
    cluster.kill(1);
    assertCommitsWithin(100);
    cluster.converge();
    assertThat(term()).isEqualTo(term + 1);
    assertThat(cluster.get(2).committed.stream().distinct()).hasSize(pendingWrites + 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aLeavingLeaderNeedsNoElectionTimeout(int voters) {
    long term = start(voters);

    cluster.await(cluster.get(1).engine.leave(List.of()));

    assertCommitsWithin(100);
    assertThat(term()).isEqualTo(term + 1);
  }

  @Test
  void writesResumeAfterAFailedTransfer() {
    long term = start(3);
    cluster.tap = (from, frame) -> from == 1 ? withoutTransfer(frame) : frame;
    cluster.await(cluster.get(1).engine.handOver());
    assertCommitsWithin(50);
    assertThat(term()).isEqualTo(term);
  }

  @Test
  void aVoterThatAcceptsNoTransferIsNeverTheSuccessor() {
    start(3);
    cluster.tap = (from, frame) -> from == 2 ? withoutTransfer(frame) : frame;
    write(1);
    cluster.await(cluster.get(1).engine.handOver());
    assertThat(cluster.get(3).leads()).isTrue();
  }

  /** The frame as a voter sends it that takes no part in a transfer. */
  static Frame withoutTransfer(Frame frame) {
    Frame.Builder out = frame.toBuilder();
    if (frame.hasAppend()) {
      out.getAppendBuilder().clearCampaign().clearSurvey();
    } else if (frame.hasAppendReply()) {
      out.getAppendReplyBuilder().clearAcceptsTransfer().clearCommitMillis();
    }
    return out.build();
  }

  private long start(int voters) {
    cluster.grown(voters);
    write(3);
    assertThat(cluster.get(1).leads()).isTrue();
    return term();
  }

  private void degrade(Collection<Integer> voters, Resource resource, long millis) {
    Map<Integer, Long> costs =
        switch (resource) {
          case DISK -> cluster.syncMillis;
          case CPU -> cluster.throttleMillis;
          case NETWORK -> cluster.linkMillis;
        };
    for (int step = 1; step <= 10; step++) {
      for (int voter : voters) {
        costs.put(voter, millis * step / 10);
      }
      write(5);
    }
  }

  private void write(int seconds) {
    for (int second = 0; second < seconds; second++) {
      var _ = cluster.get(2).engine.submit(new byte[] {'a'});
      cluster.world.run(1_000);
    }
  }

  private void assertCommitsWithin(long millis) {
    var write = cluster.get(2).engine.submit(new byte[] {'a'});
    cluster.world.run(millis);
    assertThat(write).isCompleted();
  }

  private long term() {
    return cluster.get(2).engine.status().term();
  }
}
