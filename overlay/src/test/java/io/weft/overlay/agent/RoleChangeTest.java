package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.request.Refusal;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Workers, promotion and demotion, with real cores and Raft. */
@Tag("ci")
class RoleChangeTest {
  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @BeforeEach
  void world() {
    world = new HostWorld(71, directory);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private Answer<CommandResult.Answer> set(int caller, int host, Grant grant) {
    Answer<CommandResult.Answer> answer = new Answer<>();
    world.get(caller).put(new HostInput.SetGrant(world.get(host).id, grant, answer));
    return world.await(answer);
  }

  @Test
  void workersOnlyRunEndpointsUntilTheyArePromoted() {
    SimHost admin = world.founded().get(1);
    world.joined(2, 1, Grant.WORKER);
    world.joined(3, 1, Grant.WORKER);
    world.submit(1, NetworkCommands.CreateNetwork.named("blue"));
    world.run(5_000);
    world.attached(2, "blue");
    assertThat(world.voters()).containsExactly(1);
    assertThat(admin.registry().caKeyHolders()).hasSize(1);
    assertThat(set(2, 2, Grant.ADMIN).refusal().kind()).isEqualTo(Refusal.Kind.FORBIDDEN);
    assertThat(world.await(world.leaving(1)).refusal().message()).contains("last admin");
    assertThat(set(1, 1, Grant.WORKER).refusal().message()).contains("last admin");

    set(1, 2, Grant.ADMIN).granted();
    world.submit(2, NetworkCommands.CreateNetwork.named("red"));
    world.until("it is the standby", () -> admin.registry().isStandby(world.get(2).id));
    world.await(world.leaving(3)).granted();
  }

  /** Host 1 leads. */
  @ParameterizedTest
  @CsvSource({"2,1,1", "2,2,1", "3,2,1", "3,1,3"})
  void aDemotedVoterLosesItsVoteAndTheCa(int hosts, int caller, int target) {
    world.grown(hosts);
    set(caller, target, Grant.WORKER).granted();
    SimHost demoted = world.get(target);
    world.until(
        "the CA is replaced",
        () -> world.live().stream().noneMatch(h -> h.identity.believes(Keys.CA.fingerprint())));
    world.until("its engine stops", () -> demoted.core().registryRole().equals("client"));
    assertThat(demoted.registry().wrappedCaKey(demoted.id)).isEmpty();
    world.submit(2, NetworkCommands.CreateNetwork.named("blue"));
    world.until("it follows the registry", () -> demoted.registry().network("blue").isPresent());
    world.attached(target, "blue");
  }

  @Test
  void aDemotionNeverCostsTheQuorum() {
    world.grown(3).get(3).crash();
    world.run(15_000);
    assertThat(set(1, 2, Grant.WORKER).refusal().message()).contains("no quorum without");
  }
}
