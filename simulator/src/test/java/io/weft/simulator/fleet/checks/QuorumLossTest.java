package io.weft.simulator.fleet.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.consensus.EngineStatus.Role;
import io.weft.security.identity.NodeId;
import io.weft.simulator.fleet.model.Identities;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumLossTest {
  private static final long SECOND = 1_000_000_000L;
  private final QuorumLoss loss = new QuorumLoss(id(1));

  private static NodeId id(int host) {
    return Identities.of("h" + host, host, 0).identity().id();
  }

  private void stores(long second, int host, int... voters) {
    reports(second, host, host == 1 ? Role.LEADER : Role.FOLLOWER, voters);
  }

  private void reports(long second, int host, Role role, int... voters) {
    loss.engineChanged(
        second * SECOND,
        id(host),
        new EngineStatus(
            role,
            1,
            Optional.of(id(1)),
            IntStream.of(voters).mapToObj(v -> new EngineStatus.Voter(id(v), 0, true)).toList(),
            0));
  }

  @Test
  void theOldConfigurationCountsUntilTheNewOneIsReplicated() {
    stores(1, 1, 1, 2, 3);
    loss.destroyed(SECOND, Set.of(id(1)));
    assertThat(loss.isExcused()).isTrue();
    stores(1, 2, 1, 2, 3);
    assertThat(loss.isExcused()).isFalse();
  }

  @Test
  void aLeaderThatComesToDependOnALongDeadHostIsNotExcused() {
    loss.destroyed(SECOND, Set.of(id(2)));
    stores(17, 1, 1, 2);
    assertThat(loss.isExcused()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"16, true", "17, false"})
  void anUnreportedConfigurationDatesFromWhenItsLeaderStopped(long stopped, boolean excused) {
    stores(0, 1, 1);
    loss.destroyed(SECOND, Set.of(id(2)));
    loss.stopped(stopped * SECOND, id(1));
    reports(60, 1, Role.STOPPED, 1);
    reports(60, 1, Role.FOLLOWER, 1, 2);
    assertThat(loss.isExcused()).isEqualTo(excused);
  }

  @Test
  void theExemptionEndsWhenTheVoterReturns() {
    loss.destroyed(SECOND, Set.of(id(1)));
    assertThat(loss.isExcused()).isTrue();
    loss.destroyed(2 * SECOND, Set.of());
    assertThat(loss.isExcused()).isFalse();
  }
}
