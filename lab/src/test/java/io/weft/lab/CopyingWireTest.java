package io.weft.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.testing.Netns;
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The kernel's ESP decrypts in place, so a capture that shares a packet's pages would show
 * plaintext. This test needs no ESP: it detects shared pages by changing a file after sending it.
 */
final class CopyingWireTest {
  private static final int BYTES = 1_000;

  @Test
  void receivedFramesShareNoMemoryWithTheSender(@TempDir Path dir) throws IOException {
    try (NetworkNamespace wire = namespace();
        NetworkNamespace one = namespace();
        NetworkNamespace two = namespace()) {
      LabNetwork.prepareWire(wire);
      LabNetwork.connect(wire, one, 1, 1500);
      LabNetwork.connect(wire, two, 2, 1500);
      assumeTrue(isShared(one, two, dir), "this kernel copies the pages of a file that is sent");

      LabNetwork.setCopying(wire, List.of("h1", "h2"), true);
      assertThat(isShared(one, two, dir)).isFalse();

      LabNetwork.setCopying(wire, List.of("h1", "h2"), false);
      assertThat(isShared(one, two, dir)).isTrue();
    }
  }

  private static boolean isShared(NetworkNamespace one, NetworkNamespace two, Path dir)
      throws IOException {
    Path path = Files.write(Files.createTempFile(dir, "sent", ""), new byte[BYTES]);
    try (ServerSocket server = two.call(() -> new ServerSocket(0));
        SocketChannel sender = one.call(SocketChannel::open);
        FileChannel file =
            FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      sender.connect(new InetSocketAddress(LabNetwork.address(2), server.getLocalPort()));
      assertThat(file.transferTo(0, BYTES, sender)).isEqualTo(BYTES);
      try (Socket receiver = server.accept()) {
        InputStream in = receiver.getInputStream();
        byte first = (byte) in.read(); // it has come
        assertThat(file.write(ByteBuffer.wrap(new byte[] {1}), BYTES - 1)).isOne();
        return in.readNBytes(BYTES - 1)[BYTES - 2] != first;
      }
    }
  }

  private static NetworkNamespace namespace() {
    Prerequisite.requireNetworkSetup();
    try {
      return NetworkNamespace.createPrivate();
    } catch (MissingCapabilityException e) {
      throw Netns.skipOrFail(e);
    }
  }
}
