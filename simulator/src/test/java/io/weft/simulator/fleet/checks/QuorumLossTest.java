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

class QuorumLossTest {
  private static final long SECOND = 1_000_000_000L;
  private final QuorumLoss loss = new QuorumLoss(id(1));

  private static NodeId id(int host) {
    return Identities.of("h" + host, host, 0).identity().id();
  }

  private void stores(long second, int host, int... voters) {
    loss.engineChanged(
        second * SECOND,
        id(host),
        new EngineStatus(
            host == 1 ? Role.LEADER : Role.FOLLOWER,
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

  @Test
  void theExemptionEndsWhenTheVoterReturns() {
    loss.destroyed(SECOND, Set.of(id(1)));
    assertThat(loss.isExcused()).isTrue();
    loss.destroyed(2 * SECOND, Set.of());
    assertThat(loss.isExcused()).isFalse();
  }
}
