package io.weft.overlay.agent.tunnels;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** INV-SEC-3. Plan 2 changes only services, so the new association is first in plan 3. */
class HeldMessagesTest {
  private static final NodeId PEER = NodeId.ofBytes(new byte[NodeId.BYTES]);

  private final List<NodeId> sent = new ArrayList<>();
  private final HeldMessages held = new HeldMessages(_ -> false, (peer, _) -> sent.add(peer));

  @Test
  void aMessageWaitsForThePlanWithItsInboundAssociation() {
    held.planned(1);
    held.inboundInstalled();
    held.send(PEER, new byte[1]);

    assertHeldUntilPlanThree();
  }

  @Test
  void aHeldMessageAlsoWaitsForThePlanWithALaterOutboundAssociation() {
    held.inboundInstalled();
    held.send(PEER, new byte[1]);
    held.planned(1);
    held.outboundInstalled(PEER);

    assertHeldUntilPlanThree();
  }

  private void assertHeldUntilPlanThree() {
    held.planned(3);
    held.applied(2);
    assertThat(sent).isEmpty();
    held.applied(3);
    assertThat(sent).containsExactly(PEER);
  }
}
