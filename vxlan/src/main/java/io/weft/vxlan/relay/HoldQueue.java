package io.weft.vxlan.relay;

import io.weft.vxlan.desired.DesiredForwarding;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Frames that wait for a peer's keys, in arrival order. Not thread-safe.
 *
 * @param <T> a frame, or a reference to one
 */
public final class HoldQueue<T> {
  static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(DesiredForwarding.HOLD_MILLIS);
  static final int MAX_PEER_BYTES = 256 << 10;
  private static final int MAX_BYTES = 4 << 20;

  /** The least that a frame is charged, which bounds their number. */
  private static final int MIN_FRAME_BYTES = 1024;

  private static final long REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private record Held<T>(InetAddress peer, T frame, int bytes, long sinceNanos) {}

  private final Deque<Held<T>> held = new ArrayDeque<>();
  private final Map<InetAddress, Integer> bytesByPeer = new HashMap<>();
  private final Set<InetAddress> reported = new HashSet<>();
  private final Consumer<SidebandMessage> agent;
  private final Consumer<T> expired;
  private long reportedNanos;
  private int totalBytes;

  public HoldQueue(Consumer<SidebandMessage> agent, Consumer<T> expired) {
    this.agent = agent;
    this.expired = expired;
  }

  /**
   * Reports demand and holds a frame; false if there is no room, so the earliest frames survive.
   */
  public boolean hold(InetAddress peer, int frameBytes, Supplier<T> frame, long nowNanos) {
    expire(nowNanos);
    demand(peer, nowNanos);
    int bytes = Math.max(frameBytes, MIN_FRAME_BYTES);
    if (totalBytes + bytes > MAX_BYTES
        || bytesByPeer.getOrDefault(peer, 0) + bytes > MAX_PEER_BYTES) {
      return false;
    }
    held.add(new Held<>(peer, frame.get(), bytes, nowNanos));
    charge(peer, bytes);
    return true;
  }

  /** Reports demand for a peer, at a limited rate. */
  public void demand(InetAddress peer, long nowNanos) {
    if (reported.isEmpty() || nowNanos - reportedNanos >= REPEAT_NANOS) {
      reported.clear();
      reportedNanos = nowNanos;
    }
    if (reported.add(peer)) {
      agent.accept(new SidebandMessage.Demand(peer));
    }
  }

  /** Removes and returns the unexpired frames of the peers that have keys. */
  public List<T> release(Predicate<InetAddress> keyed, long nowNanos) {
    expire(nowNanos);
    List<T> ready = new ArrayList<>();
    for (int left = held.size(); left > 0; left--) {
      Held<T> next = held.remove();
      if (keyed.test(next.peer())) {
        ready.add(next.frame());
        reported.remove(next.peer());
        charge(next.peer(), -next.bytes());
      } else {
        held.add(next);
      }
    }
    return ready;
  }

  public boolean isEmpty() {
    return held.isEmpty();
  }

  private void expire(long nowNanos) {
    while (!held.isEmpty() && nowNanos - held.getFirst().sinceNanos() >= HOLD_NANOS) {
      Held<T> oldest = held.remove();
      charge(oldest.peer(), -oldest.bytes());
      expired.accept(oldest.frame());
    }
  }

  private void charge(InetAddress peer, int bytes) {
    totalBytes += bytes;
    bytesByPeer.merge(peer, bytes, Integer::sum);
    bytesByPeer.remove(peer, 0);
  }
}
