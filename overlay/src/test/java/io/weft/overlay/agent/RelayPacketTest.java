package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.proto.RelayPacket;
import io.weft.overlay.agent.proto.RelayPacket.PacketType;
import io.weft.security.testing.ModelStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RelayPacketTest {
  private HostWorld world;

  @BeforeEach
  void start(@TempDir Path directory) {
    world = new HostWorld(1, directory).grown(3);
  }

  @AfterEach
  void stop() {
    world.close();
  }

  private void sendToHost2(PacketType type, byte[] payload, int... path) {
    var packet = RelayPacket.newBuilder().setType(type).setPayload(ByteString.copyFrom(payload));
    Arrays.stream(path).forEach(host -> packet.addPath(world.get(host).id.prefix()));
    world.network.sendBetween(
        world.get(1), world.get(2), Channel.RELAY, packet.build().toByteArray());
    world.run(100);
  }

  @Test
  void invalidRoutesAreRejected() {
    int[][] routes = {{1, 2, 3, 2, 1}, {3, 2, 1}, {1, 3}, {2}};
    for (int[] route : routes) {
      sendToHost2(PacketType.ECHO_REQUEST, new byte[0], route);
    }
    sendToHost2(PacketType.ECHO_REQUEST, new byte[0], 1, 2, 3);
    assertThat(world.get(2).core().rejected()).containsEntry("MALFORMED_RELAY_PACKET", 4L);
  }

  @Test
  void aRelayCannotOpenALinkInAnotherHostsName() throws IOException {
    world.network.filter = (from, _, channel, _) -> from == 1 || channel != Channel.RELAY;
    var client = new ModelStream(world.get(1).identity, true);
    var server = new ModelStream(world.get(2).identity, false);
    byte[] hello = client.wrap(new byte[0]);
    server.unwrap(hello);
    client.unwrap(server.wrap(new byte[0]));
    sendToHost2(PacketType.OPEN, hello, 3, 1, 2);
    sendToHost2(PacketType.DATA, client.wrap(new byte[0]), 3, 1, 2);
    assertThat(world.get(2).core().rejected()).containsEntry("RELAYED_LINK_FAILED", 1L);
    assertThat(world.get(2).events).noneMatch(event -> event.type().equals("link-relayed"));
  }
}
