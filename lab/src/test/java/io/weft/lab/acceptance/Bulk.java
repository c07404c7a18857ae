package io.weft.lab.acceptance;

import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.linux.netns.NetworkNamespace;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** One TCP stream from one endpoint to another, as fast as it goes, whose content is checked. */
final class Bulk implements AutoCloseable {
  private static final int PORT = 7008;
  private static final int BLOCK_BYTES = 1 << 16;

  private final ServerSocket server;
  private final Socket sender;
  private final Socket receiver;
  private final byte[] block = new byte[BLOCK_BYTES];
  private final AtomicLong received = new AtomicLong();
  private final AtomicReference<@Nullable String> fault = new AtomicReference<>();
  private volatile boolean closed;

  Bulk(Attached from, Attached to) throws IOException {
    for (int i = 0; i < BLOCK_BYTES; i++) {
      block[i] = (byte) (i * 31 + (i >> 8));
    }
    try (NetworkNamespace there = NetworkNamespace.open(to.netns())) {
      server = there.call(() -> new ServerSocket(PORT, 1, to.address()));
    }
    try (NetworkNamespace here = NetworkNamespace.open(from.netns())) {
      // Connected at once: until then it is no socket of that namespace.
      sender = here.call(() -> new Socket(to.address(), PORT));
    }
    receiver = server.accept();
    Thread.ofPlatform().name("weft-acc-bulk-out").daemon(true).start(() -> run(this::send));
    Thread.ofPlatform().name("weft-acc-bulk-in").daemon(true).start(() -> run(this::receive));
  }

  private interface Half {
    void run() throws IOException;
  }

  private void run(Half half) {
    try {
      half.run();
    } catch (IOException e) {
      if (!closed) {
        fault.compareAndSet(null, e.toString());
      }
    }
  }

  private void send() throws IOException {
    OutputStream out = sender.getOutputStream();
    while (!closed) {
      out.write(block);
    }
  }

  private void receive() throws IOException {
    InputStream in = receiver.getInputStream();
    while (true) {
      byte[] read = in.readNBytes(BLOCK_BYTES);
      if (read.length < BLOCK_BYTES) {
        throw new IOException("the stream ended");
      }
      if (!Arrays.equals(read, block)) {
        fault.compareAndSet(null, "other bytes came than were sent");
      }
      received.addAndGet(read.length);
    }
  }

  /** Some bytes that the stream carries again and again. */
  byte[] sample() {
    return Arrays.copyOf(block, 16);
  }

  long received() {
    return received.get();
  }

  /** What went wrong first, or null. */
  @Nullable String fault() {
    return fault.get();
  }

  @Override
  public void close() throws IOException {
    closed = true;
    sender.close();
    receiver.close();
    server.close();
  }
}
