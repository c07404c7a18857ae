package io.weft.simulator.fleet.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.consensus.EngineStatus;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the checker holds against a leader (INV-RAFT-1). */
class RaftTruthTest {
  private static final NodeId ONE = NodeId.ofBytes(HexFormat.of().parseHex("01".repeat(32)));
  private static final NodeId TWO = NodeId.ofBytes(HexFormat.of().parseHex("02".repeat(32)));

  private final List<String> broken = new ArrayList<>();
  private final RaftTruth truth = new RaftTruth(1_000, (invariant, what) -> broken.add(what));

  private void leads(NodeId node, long term, long lastEntry) {
    truth.engineChanged(
        node,
        new EngineStatus(
            EngineStatus.Role.LEADER,
            term,
            Optional.of(node),
            List.of(new EngineStatus.Voter(node, lastEntry, true)),
            0));
  }

  @Test
  void aLeaderHasAllThatEarlierTermsCommitted() {
    leads(ONE, 1, 0);
    truth.committed(0, 5, 0, new byte[0]);
    leads(TWO, 2, 4);
    assertThat(broken).singleElement().asString().contains("up to entry 4, and entry 5");
  }

  /** A candidate's votes can arrive after a later term has already committed entries. */
  @Test
  void aLeaderOfAnEarlierTermMayLackWhatALaterOneHasCommitted() {
    leads(ONE, 1, 0);
    truth.committed(0, 5, 0, new byte[0]);
    leads(ONE, 3, 9);
    truth.committed(0, 9, 0, new byte[0]);
    leads(TWO, 2, 5);
    assertThat(broken).isEmpty();
  }
}
