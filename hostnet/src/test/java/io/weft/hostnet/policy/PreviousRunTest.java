package io.weft.hostnet.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.SharedSets;
import io.weft.linux.nftables.Table;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.testing.ModelNftables;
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

  @Test
  void peersAreInheritedFromSharedSets() {
    String name = SetNames.family(SetNames.peers(7, "c".repeat(32)), false);
    SetElement peer = SetElement.of(name, new byte[] {10, 32, 0, 2});
    SetElement stored = SharedSets.stored(peer);
    ModelNftables kernel = new ModelNftables();
    kernel.commit(
        Table.bridge(PolicyTables.PLAIN),
        false,
        table -> {
          table.declare(NamedSet.of(stored.set(), Field.source(false)));
          table.addElements(stored.set(), List.of(stored));
        });
    assertThat(new PreviousRun(PreviousRun.read(kernel)).takePeers()).containsExactly(peer);
  }

  private static PreviousRun after(DesiredPolicy applied) {
    return new PreviousRun(List.of(PreviousRun.revision(applied)));
  }

  private static DesiredPolicy plan(long owner, long revision) {
    return new DesiredPolicy(revision, List.of(), false, Set.of(), owner, false);
  }
}
