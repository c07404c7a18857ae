package io.weft.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.raft.patch.CampaignAfterCatchUp;
import io.weft.raft.patch.ClampPendingAppends;
import io.weft.raft.patch.CommitOnHeartbeat;
import io.weft.raft.patch.CountOnlyMembers;
import io.weft.raft.patch.FollowLaterLeader;
import io.weft.raft.patch.GuardSessionSequence;
import io.weft.raft.patch.KeepAcknowledgedEntries;
import io.weft.raft.patch.KeepElectionTimer;
import io.weft.raft.patch.KeepVote;
import io.weft.raft.patch.OneChangeAtATime;
import io.weft.raft.patch.Patch;
import io.weft.raft.patch.ReadAfterFirstEntry;
import io.weft.raft.patch.RefuseStaleConfigure;
import io.weft.raft.patch.StepDownOnConfigure;
import io.weft.raft.patch.TimeAppendsMonotonically;
import io.weft.raft.patch.VoteAfterLogReset;
import io.weft.raft.patch.VoteForUnknown;
import io.weft.raft.scenario.AppendOutlivesItsTerm;
import io.weft.raft.scenario.ClockStepsBack;
import io.weft.raft.scenario.ConfigureOfALaterTerm;
import io.weft.raft.scenario.ConfigureOfAnOldTerm;
import io.weft.raft.scenario.LeaderLostDuringCatchUp;
import io.weft.raft.scenario.LeaderTakesItselfOut;
import io.weft.raft.scenario.LogOfOneThatIsOut;
import io.weft.raft.scenario.LostAnswer;
import io.weft.raft.scenario.ManyCommandsAtOnce;
import io.weft.raft.scenario.OutByAShorterLog;
import io.weft.raft.scenario.PollOfAJoiner;
import io.weft.raft.scenario.ReadByANewLeader;
import io.weft.raft.scenario.StandWithLess;
import io.weft.raft.scenario.TwoLeaveAtOnce;
import io.weft.raft.scenario.TwoThreadsInOneSession;
import io.weft.raft.scenario.VoteAfterSilence;
import io.weft.raft.scenario.VoteForOneTakenOut;
import io.weft.raft.scenario.VoteOfOneThatForgot;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each patch against the original: the fault is there without it, and gone with it (INV-RAFT-1).
 */
@Tag("ci")
class PatchesTest {
  private static void shows(
      Class<?> scenario, Class<? extends Patch> patch, String without, String with)
      throws Exception {
    assertThat(PatchingLoader.run(scenario, Optional.of(patch))).as("without").isEqualTo(without);
    assertThat(PatchingLoader.run(scenario, Optional.empty())).as("with").isEqualTo(with);
  }

  @Test
  void patch1StaleLeaderStepsDownOnAConfigureOfAHigherTerm() throws Exception {
    shows(
        ConfigureOfALaterTerm.class,
        StepDownOnConfigure.class,
        "LEADER of the next term: true",
        "FOLLOWER of the next term: true");
  }

  @Test
  void patch2FollowerVotesOncePerTerm() throws Exception {
    shows(
        VoteAfterSilence.class,
        KeepVote.class,
        "voted for b: true, for c: true, in term 5",
        "voted for b: true, for c: false, in term 5");
  }

  @Test
  void patch3NewLeaderServesReadsOnlyAfterItsFirstCommit() throws Exception {
    shows(ReadByANewLeader.class, ReadAfterFirstEntry.class, "old", "new");
  }

  @Test
  void patch4ConfigureOfAnOldTermIsRejected() throws Exception {
    shows(
        ConfigureOfAnOldTerm.class,
        RefuseStaleConfigure.class,
        "OK, members: 2",
        "ERROR, members: 3");
  }

  @Test
  void concurrentCommandsCostTheLeaderOneDiskWrite() throws Exception {
    assertThat(PatchingLoader.run(ManyCommandsAtOnce.class, Optional.empty()))
        .isEqualTo("alone: 1, with followers: 1");
  }

  @Test
  void patch8SessionSequenceUpdatesAreSerialized() throws Exception {
    shows(TwoThreadsInOneSession.class, GuardSessionSequence.class, "it passes", "it waits");
  }

  @Test
  void patch11HeartbeatCommitsAnEntryWhoseAckWasLost() throws Exception {
    shows(LostAnswer.class, CommitOnHeartbeat.class, "committed: false", "committed: true");
  }

  @Test
  void patch12LeaderRemovingItselfDoesNotCountTowardsQuorum() throws Exception {
    shows(
        LeaderTakesItselfOut.class,
        CountOnlyMembers.class,
        "out by the word of one: true",
        "out by the word of one: false");
  }

  @Test
  void patch13LeadersConfigurationOverridesAStaleOneWithAHigherIndex() throws Exception {
    shows(
        OutByAShorterLog.class,
        FollowLaterLeader.class,
        "taken out: OK, still counted in: true, and after a restart: true",
        "taken out: OK, still counted in: false, and after a restart: false");
  }

  /** A candidate discards a response from an earlier term. */
  @Test
  void joinerRespondsToAPreVoteInTheCandidatesTerm() throws Exception {
    assertThat(PatchingLoader.run(PollOfAJoiner.class, Optional.empty()))
        .isEqualTo("would vote: true, in term 5");
  }

  @Test
  void patch14VoteIsGrantedToACandidateOutsideTheConfiguration() throws Exception {
    shows(
        VoteForOneTakenOut.class,
        VoteForUnknown.class,
        "voted for c: false, for b: true, kept: b",
        "voted for c: true, for b: false, kept: c");
  }

  @Test
  void patch15VoterWithAResetLogRejectsCandidatesBehindItsFormerLog() throws Exception {
    shows(
        VoteOfOneThatForgot.class,
        VoteAfterLogReset.class,
        "older: true, shorter: true, the same: true, newer: true",
        "older: false, shorter: false, the same: true, newer: true");
  }

  @Test
  void patch16DemotedVoterKeepsItsLog() throws Exception {
    shows(
        LogOfOneThatIsOut.class,
        KeepAcknowledgedEntries.class,
        "entries are kept: false",
        "entries are kept: true");
  }

  @Test
  void patch17ConfigurationChangesRunOneAtATime() throws Exception {
    shows(
        TwoLeaveAtOnce.class,
        OneChangeAtATime.class,
        "out: true and true, members: 2",
        "out: true and false, members: 2");
  }

  @Test
  void patch18VoterWithAResetLogCampaignsOnlyAfterCatchingUp() throws Exception {
    shows(StandWithLess.class, CampaignAfterCatchUp.class, "leads: true", "leads: false");
  }

  @Test
  void patch19FollowerDetectsALostLeaderWhileCatchingUp() throws Exception {
    shows(
        LeaderLostDuringCatchUp.class,
        KeepElectionTimer.class,
        "follows b: true, campaigns: false",
        "follows b: false, campaigns: true");
  }

  @Test
  void patch20ReelectedLeaderKeepsReplicatingAfterAnOldAppendEnds() throws Exception {
    shows(
        AppendOutlivesItsTerm.class,
        ClampPendingAppends.class,
        "LEADER, sends heartbeats: false",
        "LEADER, sends heartbeats: true");
  }

  @Test
  void patch21HeartbeatsIgnoreAStepOfTheLogsClock() throws Exception {
    shows(
        ClockStepsBack.class,
        TimeAppendsMonotonically.class,
        "first entry has log time: true, floods b: true",
        "first entry has log time: true, floods b: false");
  }
}
