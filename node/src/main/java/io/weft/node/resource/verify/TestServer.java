package io.weft.node.resource.verify;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Echoes UDP datagrams, and sends its name to TCP clients. */
final class TestServer {
  /** The port for UDP and TCP. The test policy lets clients use TCP here. */
  static final int OPEN_PORT = 8001;

  /** The port that also sends {@link #BULK_BYTES}. The test policy allows only servers here. */
  static final int GUARDED_PORT = 8002;

  /** The size of a bulk transfer, enough to exercise segmentation and receive offloads. */
  static final int BULK_BYTES = 128 * 1024;

  private static final int MAX_DATAGRAM_BYTES = 65_535;

  private TestServer() {}

  /** Serves until the sandbox closes. */
  static void start(Sandbox sandbox, String name) throws IOException {
    DatagramChannel udp = sandbox.udp().bind(new InetSocketAddress(OPEN_PORT));
    sandbox.spawn(() -> echo(udp));
    for (int port : List.of(OPEN_PORT, GUARDED_PORT)) {
      ServerSocketChannel listener = sandbox.listener().bind(new InetSocketAddress(port));
      byte[] response = response(name, port);
      sandbox.spawn(() -> {
        while (listener.isOpen()) {
          SocketChannel client = sandbox.adopt(listener.accept());
          sandbox.spawn(() -> respond(client, response));
        }
      });
    }
  }

  static byte[] response(String name, int port) {
    byte[] greeting = (name + "\n").getBytes(StandardCharsets.UTF_8);
    return port == OPEN_PORT
        ? greeting
        : ByteBuffer.wrap(pattern(BULK_BYTES)).put(greeting).array();
  }

  /** Returns a test payload. Its period is prime, so that a misplaced segment is detected. */
  static byte[] pattern(int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) (i % 251);
    }
    return bytes;
  }

  private static void echo(DatagramChannel udp) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(MAX_DATAGRAM_BYTES);
    while (udp.isOpen()) {
      SocketAddress sender = udp.receive(buffer.clear());
      udp.send(buffer.flip(), sender);
    }
  }

  private static void respond(SocketChannel client, byte[] response) throws IOException {
    try (client) {
      Channels.newOutputStream(client).write(response);
      client.read(ByteBuffer.allocate(1)); // closing first would discard unsent data
    }
  }
}
