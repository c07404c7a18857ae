package io.weft.chaos.traffic;

import io.weft.linux.netns.NetworkNamespace;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Both ends of the datagrams and of the TCP stream from one endpoint to another. */
final class Flow implements Closeable {
  private static final int BUFFER_BYTES = 1 << 20;
  private static final int CONNECT_MILLIS = 2_000;
  private static final int RETRY_MILLIS = 250;

  /**
   * A stream is abandoned if one block takes this long. Otherwise TCP's backoff would count as
   * recovery time.
   */
  private static final int STILL_MILLIS = 15_000;

  /** An endpoint. A socket stays in the namespace in which it was made, whoever uses it. */
  record End(String host, AtomicReference<InetAddress> address, NetworkNamespace namespace) {
    InetSocketAddress port(int number) {
      return new InetSocketAddress(address.get(), number);
    }
  }

  private final End from;
  private final End to;
  private final Ledger ledger;
  private final DatagramChannel out;
  private final DatagramChannel in;
  private final ByteBuffer received = ByteBuffer.allocate(2 * Ledger.MOST_BYTES);

  Flow(End from, End to, Ledger ledger) {
    this.from = from;
    this.to = to;
    this.ledger = ledger;
    this.out = from.namespace().call(DatagramChannel::open);
    this.in = to.namespace().call(DatagramChannel::open);
  }

  void bind() throws IOException {
    out.setOption(StandardSocketOptions.SO_SNDBUF, BUFFER_BYTES);
    in.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
    // Binds to the wildcard address, since an endpoint's address may change.
    out.bind(null).configureBlocking(false);
    in.bind(null).configureBlocking(false);
  }

  /** Receives the pending datagrams and sends one, without blocking. */
  void exchange() {
    try {
      while (in.receive(received.clear()) != null) {
        ledger.arrived(received.flip());
      }
      Optional<ByteBuffer> next = ledger.next();
      if (next.isPresent()) {
        out.send(next.get(), to.port(in.socket().getLocalPort()));
      }
    } catch (IOException e) {
      // No route, which counts as loss.
    }
  }

  /** Runs one TCP stream until it breaks or the thread is interrupted. */
  void stream(Pace pace) throws InterruptedException {
    try (ServerSocketChannel server = to.namespace().call(ServerSocketChannel::open);
        SocketChannel writer = from.namespace().call(SocketChannel::open)) {
      server.bind(to.port(0)).socket().setSoTimeout(CONNECT_MILLIS);
      // A block fits, so that the thread which writes it can read it, too.
      writer.setOption(StandardSocketOptions.SO_SNDBUF, BUFFER_BYTES);
      writer.setOption(StandardSocketOptions.TCP_NODELAY, true);
      // Nothing of it is sent again once it is closed.
      writer.setOption(StandardSocketOptions.SO_LINGER, 0);
      writer.bind(from.port(0)).socket().connect(server.getLocalAddress(), CONNECT_MILLIS);
      try (Socket reader = server.socket().accept()) {
        reader.setSoLinger(true, 0);
        carry(writer.socket().getOutputStream(), reader, pace);
      }
    } catch (IOException e) {
      // None came about: the slots show that nothing was carried.
    }
    Thread.sleep(RETRY_MILLIS);
  }

  private void carry(OutputStream writer, Socket reader, Pace pace) throws InterruptedException {
    byte[] sent = new byte[pace.blockBytes()];
    byte[] arrived = new byte[sent.length];
    try {
      while (true) {
        ledger.fill(sent);
        writer.write(sent);
        readWithin(STILL_MILLIS, reader, arrived);
        ledger.streamed(sent, arrived);
        Thread.sleep(pace.blockMillis());
      }
    } catch (IOException e) {
      if (!Thread.currentThread().isInterrupted()) {
        ledger.broke(Objects.requireNonNullElse(e.getMessage(), "it ended"));
      }
    }
  }

  /** Fills the block within one overall timeout; a socket's own timeout applies to each read. */
  static void readWithin(int millis, Socket reader, byte[] block) throws IOException {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    for (int filled = 0; filled < block.length; ) {
      long leftMillis = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
      if (leftMillis <= 0) {
        throw new SocketTimeoutException("Read timed out");
      }
      reader.setSoTimeout((int) leftMillis);
      int read = reader.getInputStream().read(block, filled, block.length - filled);
      if (read < 0) {
        throw new EOFException();
      }
      filled += read;
    }
  }

  @Override
  public void close() throws IOException {
    try (out) {
      in.close();
    }
  }
}
