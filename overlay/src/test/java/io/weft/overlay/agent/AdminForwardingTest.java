package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.request.Refusal;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Admins that do not vote run the commands that need a voter. Hosts 1 to 3 vote at first. */
@Tag("ci")
class AdminForwardingTest {
  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @BeforeEach
  void world() {
    world = new HostWorld(83, directory);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private Answer<CommandResult.Answer> on(
      int host, Function<Answer<CommandResult.Answer>, HostInput> input) {
    Answer<CommandResult.Answer> answer = new Answer<>();
    world.get(host).put(input.apply(answer));
    return world.await(answer);
  }

  private Answer<CommandResult.Answer> revoke(int caller, int host) {
    return on(caller, reply -> new HostInput.RevokeHost(world.get(host).id, reply));
  }

  private Answer<CommandResult.Answer> remove(int caller, int host) {
    return on(caller, reply -> new HostInput.RemoveHost(world.get(host).id, reply));
  }

  private Answer<CommandResult.Answer> rotate(int caller) {
    return on(caller, reply -> new HostInput.RotateCa(Keys.CA, reply));
  }

  private Answer<CommandResult.Answer> select(int caller, VoterPolicy policy) {
    return on(caller, reply -> new HostInput.SetVoterPolicy(policy, reply));
  }

  @Test
  void removesAndRevokesEvenTheLeader() {
    world.grown(5).run(5_000);
    SimHost caller = world.get(4);
    assertThat(remove(4, 5).refusal().message()).contains("is alive");
    assertThat(revoke(4, 4).refusal().message()).contains("cannot revoke itself");
    world.get(5).crash();
    world.run(30_000);
    assertThat(rotate(4).refusal().message()).contains("on the voter", "host-5 cannot be reached");
    remove(4, 5).granted();
    assertThat(caller.registry().active(world.get(5).id)).isFalse();

    revoke(4, 1).granted();
    assertThat(caller.registry().active(world.get(1).id)).isFalse();
    assertThat(world.live()).anyMatch(host -> host.saw("command-forwarded"));
  }

  @Test
  void rotatesToACaThatTheVoterGenerates() {
    world.grown(4).run(5_000);
    var before = world.get(4).registry().caCertificate();
    rotate(4).granted();
    assertThat(world.get(4).registry().caCertificate()).isNotEqualTo(before);
    world.until(
        "the CA is replaced",
        () -> world.live().stream().noneMatch(h -> h.identity.believes(Keys.CA.fingerprint())));
  }

  @Test
  void selectsTheVotersAndDemotesTheOnlyOne() {
    world.grown(4).run(5_000);
    VoterPolicy one = new VoterPolicy(1, 600_000, List.of());
    select(4, one).granted();
    assertThat(world.get(4).registry().voterPolicy()).isEqualTo(one);
    world.until("one votes", () -> world.voters().size() == 1);
    world.run(10_000);
    int voter = world.voters().getFirst();
    int caller =
        List.of(4, 3, 2, 1).stream()
            .filter(n -> n != voter && !world.get(n).registry().isStandby(world.get(n).id))
            .findFirst()
            .orElseThrow();
    assertThat(revoke(caller, voter).refusal().message()).contains("the only voter");
    on(caller, reply -> new HostInput.SetGrant(world.get(voter).id, Grant.WORKER, reply)).granted();
    assertThat(world.get(caller).registry().isWorker(world.get(voter).id)).isTrue();
  }

  @Test
  void workersAreRefused() {
    world.grown(2).joined(3, 1, Grant.WORKER);
    world.run(5_000);
    assertThat(
            List.of(
                revoke(3, 2),
                remove(3, 2),
                rotate(3),
                select(3, new VoterPolicy(1, 600_000, List.of()))))
        .allMatch(answer -> answer.refusal().kind() == Refusal.Kind.FORBIDDEN);
    assertThat(world.live()).noneMatch(host -> host.saw("command-forwarded"));
  }

  @Test
  void unreachableVotersAreNamed() {
    world.grown(2).run(5_000);
    world.get(1).crash();
    world.run(30_000);
    assertThat(rotate(2).refusal().message()).contains("nothing was changed", "host-1");
  }
}
