package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.security.identity.NodeId;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator decides about hosts: who votes, and who will not come back. */
class RemovedHostTest {
  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @AfterEach
  void close() {
    world.close();
  }

  private Answer<CommandResult.Answer> removing(int asked, int host) {
    Answer<CommandResult.Answer> answer = new Answer<>();
    world.get(asked).put(new HostInput.RemoveHost(world.get(host).id, answer));
    return world.await(answer);
  }

  private MemberState stateOf(int host) {
    NodeId id = world.get(host).id;
    return world.get(1).core().members().stream()
        .filter(m -> m.id().equals(id))
        .findFirst()
        .orElseThrow()
        .state();
  }

  private List<Lease> leases() {
    return world.get(1).registry().leases();
  }

  /** Three hosts, of which the third is ephemeral and has an endpoint. */
  private void thirdHasFailed() {
    world.grown(2).joinedAsEphemeral(3);
    world.submit(1, NetworkCommands.CreateNetwork.named("blue"));
    world.until("it is known", () -> world.get(3).registry().network("blue").isPresent());
    world.attached(3, "blue");
  }

  @Test
  void onlyAnAbsentHostIsRemovedAndItRegainsItsAddressWithAHigherFence() {
    world = new HostWorld(51, directory);
    thirdHasFailed();
    assertThat(removing(1, 3).refusal().message()).contains("is alive", "weft leave");
    assertThat(removing(1, 1).refusal().message()).contains("is the local host");
    long before = leases().getFirst().fence();

    world.network.cut(3);
    world.until("it is found dead", () -> stateOf(3) == MemberState.FAILED);
    removing(1, 3).granted();
    assertThat(leases()).extracting(Lease::state).containsExactly(LeaseState.FENCED);
    world.until("it is given up", () -> stateOf(3) == MemberState.LEFT);
    assertThat(world.get(1).core().liveEndpoints()).doesNotContainKey(world.get(3).id);
    assertThat(world.get(3).core().localEndpoints()).as("it knows of nothing").hasSize(1);

    world.network.heal();
    world.until("it is back", () -> stateOf(3) == MemberState.ALIVE);
    world.until(
        "it is registered",
        () ->
            world.get(1).registry().host(world.get(3).id).orElseThrow().state()
                == HostState.ACTIVE);
    assertThat(world.get(3).saw("host-returns")).isTrue();
    Lease after = leases().getFirst();
    assertThat(after.state()).isEqualTo(LeaseState.LEASED);
    assertThat(after.fence()).isGreaterThan(before);
    world.until(
        "its endpoint has the new fence",
        () ->
            world.get(3).core().localEndpoints().stream()
                .anyMatch(e -> e.record().fence() == after.fence()));
  }

  @Test
  void aRemovedVoterLosesItsVote() {
    world = new HostWorld(51, directory);
    world.grown(3).network.cut(3);
    world.until("it is found dead", () -> stateOf(3) == MemberState.FAILED);
    removing(1, 3).granted();
    assertThat(world.get(1).registry().wantedVoters()).doesNotContain(world.get(3).id);
  }

  @Test
  void whoseBlockWentToAnotherGivesItsEndpointsUpWhenItComesBack_INV_IPAM_1() {
    world = new HostWorld(52, directory);
    thirdHasFailed();
    var lost = world.get(3).core().localEndpoints().getFirst();
    world.get(3).crash();
    world.until("it is found dead", () -> stateOf(3) == MemberState.FAILED);
    removing(1, 3).granted();
    world.run(HostWorld.QUARANTINE_MILLIS + 1_000);
    var heir = world.attached(1, "blue");
    assertThat(heir.record().ips()).isEqualTo(lost.record().ips());

    world.get(3).restart();
    world.until("it gave it up", () -> world.get(3).saw("endpoint-given-up"));
    assertThat(world.get(3).core().localEndpoints()).isEmpty();
    assertThat(world.get(3).saved.endpoints()).isEmpty();
    world.until(
        "it is registered again",
        () ->
            world.get(3).registry().host(world.get(3).id).orElseThrow().state()
                == HostState.ACTIVE);
    assertThat(world.attached(3, "blue").record().ips()).isNotEqualTo(heir.record().ips());
  }

  @Test
  void pinnedHostsVoteAndChangesThatLoseQuorumAreRejected() {
    world = new HostWorld(53, directory);
    world.grown(5);
    List<NodeId> pinned = List.of(world.get(1).id, world.get(4).id, world.get(5).id);
    world.get(2).crash();
    world.until("it is found dead", () -> stateOf(2) == MemberState.FAILED);
    assertThat(pinning(List.of(world.get(2).id)).refusal().message())
        .contains("no quorum", "host-2");

    pinning(pinned).granted();
    world.get(2).restart();
    world.until("they vote", () -> world.voters().equals(List.of(1, 4, 5)));
    world.run(5_000);
    assertThat(world.get(1).registry().wantedVoters()).containsExactlyInAnyOrderElementsOf(pinned);
  }

  private Answer<CommandResult.Answer> pinning(List<NodeId> voters) {
    Answer<CommandResult.Answer> answer = new Answer<>();
    world.get(1).put(new HostInput.SetVoterPolicy(VoterPolicy.AUTOMATIC.pinnedTo(voters), answer));
    return world.await(answer);
  }
}
