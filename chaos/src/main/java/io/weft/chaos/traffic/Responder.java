package io.weft.chaos.traffic;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/** Accepts TCP connections and echoes datagrams on one port of a namespace. */
public final class Responder implements AutoCloseable {
  private final ServerSocket tcp;
  private final DatagramSocket udp;

  /** Binds in the calling thread's namespace. */
  Responder(int port) throws IOException {
    tcp = new ServerSocket(port);
    udp = new DatagramSocket(port);
  }

  void start(LongConsumer arrived) {
    Thread.startVirtualThread(this::accept);
    Thread.startVirtualThread(() -> echo(arrived));
  }

  private void accept() {
    while (!tcp.isClosed()) {
      try {
        tcp.accept().close();
      } catch (IOException _) {
        // Closed, or the client gave up.
      }
    }
  }

  private void echo(LongConsumer arrived) {
    DatagramPacket packet = new DatagramPacket(new byte[Long.BYTES], Long.BYTES);
    while (!udp.isClosed()) {
      try {
        udp.receive(packet);
        arrived.accept(ByteBuffer.wrap(packet.getData()).getLong());
        udp.send(packet);
      } catch (IOException _) {
        // Closed, or there is no route back.
      }
    }
  }

  @Override
  public void close() {
    udp.close();
    try {
      tcp.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
