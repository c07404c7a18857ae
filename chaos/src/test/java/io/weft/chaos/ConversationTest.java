package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.chaos.cluster.HostNetwork;
import io.weft.chaos.traffic.Conversation;
import io.weft.chaos.traffic.Conversation.Party;
import io.weft.chaos.traffic.Pace;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.testing.Programs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("netns")
final class ConversationTest {
  /** With BBR a stream paused for 15 s after a heal, by itself (design/chaos.md). */
  @Test
  void streamsUseRenoWhateverTheMachineDoes() throws InterruptedException {
    Needs.netns();
    Programs.require("ip", "ss");
    try (NetworkNamespace both = NetworkNamespace.createPrivate();
        Conversation conversation = new Conversation()) {
      Path path = Path.of("/proc/" + ProcessHandle.current().pid() + "/fd/" + both.fd());
      HostNetwork network = new HostNetwork(path.toString());
      assertThat(network.run("ip link set lo up")).isTrue();
      long beganNanos = System.nanoTime();
      conversation.begin(
          List.of(new Party("one", "127.0.0.1", path), new Party("two", "127.0.0.2", path)),
          "mark",
          Pace.LIGHT,
          () -> System.nanoTime() - beganNanos);
      for (int i = 0; i < 1_200 && !conversation.allCarriedSince(0); i++) {
        Thread.sleep(50);
      }
      assertThat(network.run("[ $(ss -Htin | grep -cw reno) -eq 4 ]")).as("all four ends").isTrue();
    }
  }
}
