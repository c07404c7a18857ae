package io.weft.gossip.transport.netty;

import io.weft.gossip.PeerAddress;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Forwards one TCP connection on loopback, until it is told to drop the data. */
final class Forwarder implements AutoCloseable {
  private final ServerSocket server;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private volatile boolean dropping;

  Forwarder(PeerAddress target) throws IOException {
    server = new ServerSocket(0, 8, target.ip());
    Thread.startVirtualThread(() -> {
      try {
        sockets.add(server.accept());
        sockets.add(new Socket(target.ip(), target.port()));
      } catch (IOException e) {
        return; // the test reports the missing link
      }
      Thread.startVirtualThread(() -> copy(sockets.getFirst(), sockets.getLast()));
      copy(sockets.getLast(), sockets.getFirst());
    });
  }

  private void copy(Socket from, Socket to) {
    byte[] buffer = new byte[4096];
    try {
      for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
        if (!dropping) {
          to.getOutputStream().write(buffer, 0, length);
        }
      }
    } catch (IOException e) {
      // One end has closed the connection.
    }
  }

  PeerAddress address() {
    return new PeerAddress(server.getInetAddress(), server.getLocalPort());
  }

  void dropData() {
    dropping = true;
  }

  void closePort() throws IOException {
    server.close();
  }

  @Override
  public void close() throws IOException {
    closePort();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
