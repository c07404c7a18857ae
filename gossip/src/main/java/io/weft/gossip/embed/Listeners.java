package io.weft.gossip.embed;

import io.weft.gossip.EventGap;
import io.weft.gossip.core.GossipEvent;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Delivers events from one queue per listener, so that a slow listener blocks nothing else. */
final class Listeners {
  /** Queue capacity per listener; further events are dropped and counted. */
  static final int MAX_QUEUED = 65_536;

  private final MemberRuntime runtime;
  private final List<Mailbox> mailboxes = new CopyOnWriteArrayList<>();
  private final AtomicLong lost = new AtomicLong();

  private final class Mailbox {
    private final Queue<Object> queue = new ArrayDeque<>();
    private final Object key;
    private final Class<?> type;
    private final Consumer<Object> listener;
    private final int capacity;
    private boolean draining;
    private boolean removed;

    <E> Mailbox(Object key, Class<E> type, Consumer<E> listener, int capacity) {
      this.key = key;
      this.type = type;
      this.listener = event -> listener.accept(type.cast(event));
      this.capacity = capacity;
    }

    synchronized void put(Object event) {
      if (!type.isInstance(event)) {
        return;
      }
      if (queue.size() >= capacity) {
        lost.incrementAndGet();
        return;
      }
      queue.add(event);
      if (!draining) {
        draining = true;
        runtime.spawn("weft-listener", this::drain);
      }
    }

    synchronized void cancel() {
      removed = true;
    }

    private synchronized @Nullable Object next() {
      Object event = removed ? null : queue.poll();
      draining = event != null;
      return event;
    }

    private void drain() {
      for (Object event = next(); event != null; event = next()) {
        try {
          listener.accept(event);
        } catch (RuntimeException | Error e) {
          runtime.uncaught("listener-failed on=" + event.getClass().getSimpleName(), e);
        }
      }
    }
  }

  Listeners(MemberRuntime runtime) {
    this.runtime = runtime;
  }

  /** Registers a listener under a key. Call it on the loop, unless {@code known} is empty. */
  void add(Object key, Consumer<GossipEvent> listener, List<GossipEvent> known) {
    Mailbox mailbox = new Mailbox(key, GossipEvent.class, listener, MAX_QUEUED + known.size());
    mailboxes.add(mailbox); // first, because a listener may remove itself on its first event
    known.forEach(mailbox::put);
  }

  void addForGaps(Consumer<EventGap> listener) {
    mailboxes.add(new Mailbox(listener, EventGap.class, listener, MAX_QUEUED));
  }

  void deliverGap(EventGap gap) {
    mailboxes.forEach(m -> m.put(gap));
  }

  boolean remove(Object key) {
    List<Mailbox> found = mailboxes.stream().filter(mailbox -> mailbox.key.equals(key)).toList();
    found.forEach(Mailbox::cancel);
    return mailboxes.removeAll(found);
  }

  void deliver(GossipEvent event) {
    mailboxes.forEach(m -> m.put(event));
  }

  /** Number of events dropped for slow listeners. */
  long lost() {
    return lost.get();
  }
}
