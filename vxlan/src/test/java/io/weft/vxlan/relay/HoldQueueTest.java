package io.weft.vxlan.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HoldQueueTest {
  private static final InetAddress A = InetAddress.ofLiteral("10.0.0.1");
  private static final InetAddress B = InetAddress.ofLiteral("10.0.0.2");

  private final List<SidebandMessage> reports = new ArrayList<>();
  private final List<String> expired = new ArrayList<>();
  private final HoldQueue<String> queue = new HoldQueue<>(reports::add, expired::add);

  @Test
  void aBusyPeerKeepsItsFirstFramesAndLeavesRoomForOthers() {
    assertThat(queue.hold(A, HoldQueue.MAX_PEER_BYTES, () -> "first", 0)).isTrue();
    assertThat(queue.hold(A, 1, () -> "second", 0)).isFalse();
    assertThat(queue.hold(B, 1, () -> "other", 0)).isTrue();

    assertThat(reports)
        .containsExactly(new SidebandMessage.Demand(A), new SidebandMessage.Demand(B));
    assertThat(queue.release(A::equals, 1)).containsExactly("first");
    assertThat(queue.release(B::equals, 1)).containsExactly("other");
  }

  @Test
  void expiredFramesFreeTheirRoomAndDemandIsRepeated() {
    queue.hold(A, HoldQueue.MAX_PEER_BYTES, () -> "old", 0);
    queue.hold(A, 1, () -> "new", HoldQueue.HOLD_NANOS);

    assertThat(expired).containsExactly("old");
    assertThat(reports).hasSize(2);
    assertThat(queue.release(A::equals, HoldQueue.HOLD_NANOS)).containsExactly("new");
  }
}
