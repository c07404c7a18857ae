package io.weft.hostnet.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.vxlan.desired.DesiredPolicy;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PreviousRunTest {
  private static final long OWNER = -7;

  private final PreviousRun previous = after(plan(OWNER, 5));

  @Test
  void newerRulesStayWithoutEndpointsUntilTheReplicaCatchesUp() { // INV-POL-1
    assertThat(previous.isAheadOf(plan(OWNER, 4))).isTrue();
    assertThat(previous.isAheadOf(plan(OWNER, 5))).isFalse();
  }

  @Test
  void newerRulesBlockNeitherAnotherClusterNorTheirRemoval() {
    assertThat(previous.isAheadOf(plan(OWNER + 1, 4))).isFalse();
    assertThat(previous.isAheadOf(DesiredPolicy.NONE)).isFalse();
    assertThat(after(plan(0, 5)).isAheadOf(DesiredPolicy.NONE)).isFalse();
  }

  private static PreviousRun after(DesiredPolicy applied) {
    return new PreviousRun(List.of(PreviousRun.revision(applied)));
  }

  private static DesiredPolicy plan(long owner, long revision) {
    return new DesiredPolicy(revision, List.of(), false, Set.of(), owner, false);
  }
}
