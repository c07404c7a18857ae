package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Envelope;
import io.weft.gossip.wire.GossipCodec;
import io.weft.gossip.wire.MemberItem;
import io.weft.overlay.agent.topology.Topology;
import io.weft.overlay.config.TopologyConfig;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.registry.voters.VoterCommands;
import io.weft.security.identity.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * In a cluster with workers, false claims about other members cost no link and no vote, even if an
 * admin repeats them.
 */
@Tag("ci")
class ForgedMembershipTest {
  private static final PeerAddress NOWHERE = PeerAddress.parse("0.0.0.66:7940");
  private static final long REPLACE_MILLIS = 10_000;
  private static final int BUSY_SECONDS = 120;

  /** The highest generation that needs no signature. */
  private static final long MAX_UNSIGNED = 1L << 42;

  private static final long GENERATION_JUMP = 1L << 40;

  private HostWorld world;
  private SimHost leader;
  private SimHost voter;
  private SimHost spare;

  @BeforeEach
  void start(@TempDir Path directory) {
    world = new HostWorld(7, directory);

    world.grown(3);
    world.until("three admins vote", () -> world.voters().size() == 3);
    leader = world.get(1);
    voter = world.get(2);
    spare = world.joined(4, 1);
    world.joined(5, 1, Grant.WORKER);
    world.submit(
        1, new VoterCommands.SetVoterPolicy(new VoterPolicy(0, REPLACE_MILLIS, List.of())));
    world.run(3_000);
  }

  @AfterEach
  void stop() {
    world.close();
  }

  private static MemberItem elsewhere(Member m, MemberState state, long ahead) {
    return new MemberItem(m.id(), m.name(), NOWHERE, state, 0, m.generation() + ahead, null);
  }

  /** Delivers claims as if an admin other than their subject had passed them on. */
  private void tell(SimHost to, List<MemberItem> claims) {
    byte[] message =
        new GossipCodec().encode(new Envelope(null, new Body.News(), claims, List.of()));
    Stream.of(world.get(3), spare, voter, leader)
        .filter(host -> host != to && host.isRunning() && linked(host, to))
        .filter(host -> claims.stream().noneMatch(claim -> claim.id().equals(host.id)))
        .findFirst()
        .ifPresent(admin -> world.network.sendBetween(admin, to, Channel.GOSSIP, message));
  }

  private void forge(MemberItem item) {
    world.live().forEach(to -> tell(to, List.of(item)));
  }

  private void tellLeader(List<MemberItem> claims) {
    tell(leader, claims);
  }

  /** Tells the leader ten times a second that the host has failed, outbidding its refutations. */
  private void declareFailed(SimHost host) {
    Runnable claim =
        () -> {
          Member m = seen(host);
          tellLeader(
              List.of(
                  new MemberItem(
                      m.id(),
                      m.name(),
                      m.address(),
                      MemberState.FAILED,
                      m.incarnation(),
                      m.generation(),
                      null)));
        };
    for (long tenth = 0; tenth < BUSY_SECONDS * 10; tenth++) {
      world.clock.afterMillis(tenth * 100 + 1, claim);
    }
    awaitDoubt(host);
  }

  private void awaitDoubt(SimHost host) {
    world.until("the leader doubts it", () -> seen(host).state() != MemberState.ALIVE);
  }

  private Member seen(SimHost host) {
    return leader.core().members().stream()
        .filter(m -> m.id().equals(host.id))
        .findAny()
        .orElseThrow();
  }

  private static boolean linked(SimHost a, SimHost b) {
    return a.core().links().stream().anyMatch(link -> link.id().equals(b.id) && link.up());
  }

  /** All of these IDs have the same hash code. */
  private static List<MemberItem> invented(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> new NodeId("%016x".formatted(i).repeat(4)))
        .map(id ->
            new MemberItem(id, id.hex().substring(60), NOWHERE, MemberState.ALIVE, 0, 1, null))
        .toList();
  }

  private boolean allAgreeOn(SimHost host) {
    Member self = host.core().self();
    return world.live().stream()
        .allMatch(peer ->
            peer.core().members().stream()
                .anyMatch(m ->
                    m.id().equals(host.id)
                        && m.state() == MemberState.ALIVE
                        && m.generation() == self.generation()));
  }

  @ParameterizedTest
  @CsvSource({"1, true", "3, false"})
  void noForgedGenerationKeepsAHostFailed(int multiple, boolean sparse) {
    if (sparse) {
      world.topology = new TopologyConfig(2, 10_000);
      for (SimHost host : world.live()) {
        host.topology = world.topology;
        host.restart();
      }
      world.run(40_000);
    }
    long generation = multiple * MAX_UNSIGNED;
    Member self = voter.core().self();
    forge(elsewhere(self, MemberState.FAILED, generation - self.generation()));
    world.run(1_000);
    world.until("it is alive", () -> allAgreeOn(voter));
    var higher = List.of(elsewhere(self, MemberState.FAILED, generation + GENERATION_JUMP));
    tell(voter, higher);
    world.until(
        "it outbids that", () -> voter.core().self().generation() > higher.getFirst().generation());

    world.joined(6, 1);
    world.until("a new host agrees", () -> allAgreeOn(voter));
    voter.restart();
    world.until("it is alive after a restart", () -> allAgreeOn(voter));
  }

  @Test
  void inventedMembersAreCappedAndForgottenWhileARealHostJoins() {
    tellLeader(invented(16_384));
    world.run(2_000);
    assertThat(leader.core().members().size()).isEqualTo(5 + 64);
    assertThat(leader.core().controller(Topology.class).isSparse()).isFalse();

    world.joined(6, 1, Grant.WORKER);
    world.until(
        "they are forgotten",
        () -> {
          assertThat(voter.core().members()).hasSize(6);
          return leader.core().members().size() == 6;
        });
    assertThat(world.clock.runUntil(() -> leader.core().members().size() > 6, 30_000)).isFalse();
  }

  @Test
  void aHostWithoutAQuorumHasRoomForTheJoinsThatItMissed() {
    voter.crash();
    world.get(3).crash();
    world.until("the quorum is lost", () -> !leader.core().registryInReach());
    world.run(2_000);

    tellLeader(invented(1_100));
    world.run(100);

    assertThat(leader.core().members().size()).isEqualTo(5 + 1_024);
  }

  @Test
  void theLeaderDoesNotYieldToAnInventedCopy() {
    Member self = leader.core().self();
    List<MemberItem> claims =
        List.of(elsewhere(self, MemberState.ALIVE, 1), elsewhere(self, MemberState.ALIVE, 3));
    tellLeader(claims);

    assertThat(world.clock.runUntil(() -> !linked(leader, voter), 5_000)).isFalse();
    assertThat(leader.problems()).doesNotContain("identity-conflict");
    assertThat(world.leader()).isSameAs(leader);
  }

  @Test
  void aVoterReportedAsFailedKeepsItsVoteUntilItReallyIs() {
    declareFailed(voter);
    world.run(2 * REPLACE_MILLIS);
    awaitDoubt(voter);
    assertThat(leader.registry().wantedVoters()).contains(voter.id);

    voter.crash();
    world.run(REPLACE_MILLIS / 2);
    assertThat(leader.registry().wantedVoters()).contains(voter.id);
    world.until("it is replaced", () -> world.voters().equals(List.of(1, 3, 4)));
  }

  @Test
  void aSpareReportedAsFailedIsStillPromoted() {
    declareFailed(spare);
    world.run(leader.options().gossip().supersededMillis());
    voter.crash();

    world.until("it votes", () -> leader.core().engine().voterIds().contains(spare.id));
  }

  @Test
  void deadHostsReportedAsAliveNeitherKeepNorGetAVote() {
    SimHost other = world.joined(6, 1);
    world.run(2_000);
    SimHost preferred = spare.id.compareTo(other.id) < 0 ? spare : other;
    List<SimHost> dead = List.of(voter, preferred);
    dead.forEach(SimHost::crash);
    for (long millis = 0; millis < 2 * REPLACE_MILLIS; millis += 200) {
      List<MemberItem> claims =
          dead.stream()
              .map(this::seen)
              .map(m ->
                  new MemberItem(
                      m.id(),
                      m.name(),
                      m.address(),
                      MemberState.ALIVE,
                      m.incarnation() + 1,
                      m.generation(),
                      null))
              .toList();
      tellLeader(claims);
      world.run(200);
    }

    assertThat(leader.registry().wantedVoters()).hasSize(3).doesNotContain(voter.id, preferred.id);
  }

  @Test
  void anInventedIdWithAHostsPrefixDoesNotHideItsSignedAddress() {
    NodeId twin = new NodeId(voter.id.hex().substring(0, 16) + "6".repeat(48));
    var claim = new MemberItem(twin, "twin", NOWHERE, MemberState.ALIVE, 0, 1, null);
    tellLeader(List.of(claim));
    world.until("it is a member", () -> leader.core().members().size() == 6);

    assertThat(leader.core().reachability(voter.id).address()).isEqualTo(voter.address);
  }
}
