package io.weft.identity.serve;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;

/** A blocking client of the Workload API, whose socket can be in any namespace. */
final class RawClient implements AutoCloseable {
  static final String CLOSED = "closed";

  private final Socket socket;
  private final Wire wire = new Wire();

  RawClient(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(30_000);
  }

  /** Starts a call, and returns its first outcome. */
  String fetch() throws IOException {
    try {
      send(Wire.join(Wire.preface(), Wire.fetch(1)));
    } catch (SocketException _) {
      return CLOSED;
    }
    return next();
  }

  void send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  /** Waits for a {@link Wire.Frame#outcome}. */
  String next() throws IOException {
    try {
      var in = socket.getInputStream();
      for (var frame = wire.read(in); frame != null; frame = wire.read(in)) {
        if (!frame.outcome().isEmpty()) {
          return frame.outcome();
        }
      }
      return CLOSED;
    } catch (SocketException _) {
      return CLOSED;
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
