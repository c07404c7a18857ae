package io.weft.node.dns.socket;

import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Shares a host's sockets fairly between owners, such as one namespace's queries to one server. A
 * full pool takes a socket from the largest owner, so a dead server's clients displace only each
 * other. Runs on the event loop.
 */
final class SocketPool {
  /** An owner's younger sockets are never displaced by its own, so that a forwarding loop ends. */
  private static final long MIN_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private record Slot(long sinceNanos, Runnable evict) {}

  private final int maxPerOwner;
  private final Map<Object, List<Slot>> owners = new HashMap<>();
  private int free;

  SocketPool(int maxPerOwner, int size) {
    this.maxPerOwner = maxPerOwner;
    free = size;
  }

  /** Whether the owner may {@link #add} a socket. May evict another one to make room. */
  boolean makeRoom(Object owner) {
    List<Slot> own = owners.getOrDefault(owner, List.of());
    if (free > 0 && own.size() < maxPerOwner) {
      return true;
    }
    List<Slot> largest = Collections.max(owners.values(), Comparator.comparingInt(List::size));
    boolean fromOther = own.isEmpty() || largest.size() > own.size() + 1;
    List<Slot> slots = fromOther ? largest : own;
    // The older half runs to its end, so a slow server still gets some responses through.
    Slot victim = slots.get(slots.size() / 2);
    if (!fromOther && System.nanoTime() - victim.sinceNanos() < MIN_AGE_NANOS) {
      return false;
    }
    release(slots, victim);
    victim.evict().run();
    return true;
  }

  /** Counts a channel until it closes. {@code evict} must close it, and runs in a later task. */
  void add(Object owner, Channel channel, Runnable evict) {
    Slot slot = new Slot(System.nanoTime(), () -> channel.eventLoop().execute(evict));
    List<Slot> slots = owners.computeIfAbsent(owner, _ -> new ArrayList<>());
    slots.add(slot);
    free--;
    var _ =
        channel
            .closeFuture()
            .addListener(_ -> {
              release(slots, slot);
              owners.remove(owner, List.of());
            });
  }

  private void release(List<Slot> slots, Slot slot) {
    if (slots.remove(slot)) {
      free++;
    }
  }
}
