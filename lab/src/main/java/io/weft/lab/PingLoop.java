package io.weft.lab;

import io.weft.linux.netns.NetworkNamespace;
import java.net.InetAddress;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Pings in the background at a fixed rate. Late replies do not count as loss. */
public final class PingLoop implements AutoCloseable {
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int PAYLOAD_BYTES = 56;

  /** How long to wait for the final replies. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The result of a run. */
  public record Tally(int sent, int lost, double slowestMillis) {}

  private final Ping ping;
  private final InetAddress to;
  private final CompletableFuture<Tally> tally = new CompletableFuture<>();
  private final Thread thread;
  private volatile boolean ending;
  private volatile boolean closed;

  // Confined to the ping thread.
  private final TreeMap<Integer, Long> sentNanos = new TreeMap<>();
  private int sent;
  private int unsent;
  private long slowestNanos;

  /** Starts pinging; the caller may close the namespace. */
  public PingLoop(NetworkNamespace from, InetAddress to) {
    this.to = to;
    ping = new Ping(from);
    thread = Thread.ofPlatform().name("weft-ping").daemon(true).start(this::run);
  }

  private void run() {
    try (ping) {
      boolean last;
      do {
        last = ending; // so that one request follows the stop signal
        send();
        listen(INTERVAL_NANOS, true);
      } while (!last);
      listen(GRACE_NANOS, false);
      tally.complete(new Tally(sent, unsent + sentNanos.size(), slowestNanos / 1e6));
    } catch (RuntimeException | Error e) {
      tally.completeExceptionally(e); // propagates to the waiting caller
    }
  }

  private void send() {
    long nowNanos = System.nanoTime();
    OptionalInt sequence = ping.send(to, PAYLOAD_BYTES);
    sent++;
    if (sequence.isPresent()) {
      sentNanos.put(sequence.getAsInt(), nowNanos);
    } else {
      unsent++;
    }
  }

  private void listen(long nanos, boolean toTheEnd) {
    long untilNanos = System.nanoTime() + nanos;
    long leftNanos = nanos;
    while (leftNanos > 0 && !closed && (toTheEnd || !sentNanos.isEmpty())) {
      OptionalInt sequence = ping.receive(Math.min(leftNanos, INTERVAL_NANOS));
      long nowNanos = System.nanoTime();
      Long since = sequence.isPresent() ? sentNanos.remove(sequence.getAsInt()) : null;
      if (since != null) {
        slowestNanos = Math.max(slowestNanos, nowNanos - since);
      }
      leftNanos = untilNanos - nowNanos;
    }
  }

  /** Sends a final request, waits for outstanding replies, and returns the result. */
  public Tally end() throws InterruptedException {
    ending = true;
    try {
      return tally.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the ping loop failed: " + e.getCause(), e);
    }
  }

  /** Stops immediately and closes the socket. */
  @Override
  public void close() {
    closed = true;
    ending = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
