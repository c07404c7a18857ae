package io.weft.identity.serve;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;

/** A blocking client of the Workload API, whose socket can be in any namespace. */
final class RawClient implements AutoCloseable {
  static final String CLOSED = "closed";

  private final InputStream in;
  private final OutputStream out;
  private final Wire wire = new Wire();

  RawClient(Socket socket) throws IOException {
    socket.setSoTimeout(30_000);
    in = socket.getInputStream();
    out = socket.getOutputStream();
  }

  RawClient(SocketChannel socket) {
    in = Channels.newInputStream(socket);
    out = Channels.newOutputStream(socket);
  }

  /** Starts a call, and returns its first outcome. */
  String fetch() throws IOException {
    try {
      send(Wire.join(Wire.preface(), Wire.fetch(1)));
    } catch (IOException _) {
      return CLOSED;
    }
    return next();
  }

  void send(byte[] bytes) throws IOException {
    out.write(bytes);
  }

  /** Waits for a {@link Wire.Frame#outcome}. */
  String next() throws IOException {
    try {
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
    out.close();
  }
}
