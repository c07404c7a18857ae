package io.weft.gossip.embed;

import io.weft.gossip.EventGap;
import io.weft.gossip.UserEvent;
import io.weft.gossip.core.GossipEvent;
import io.weft.security.identity.NodeId;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers events from one queue per listener, so that a slow listener blocks nothing else. Behind
 * a full queue, only the last change of each {@link Subject} is kept, which leads to the same
 * state. Whatever cannot be kept is reported as an {@link EventGap}.
 */
final class Listeners {
  private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

  /** The capacity of a listener's queue, and of its overflow. */
  static final int MAX_QUEUED = 65_536;

  /** What an event is about: one of a member's records, by key, or one class of its events. */
  private record Subject(NodeId member, Object aspect) {}

  private final MemberRuntime runtime;
  private final List<Mailbox> mailboxes = new CopyOnWriteArrayList<>();
  private final AtomicLong lost = new AtomicLong();

  private final class Mailbox {
    private final Queue<Object> queue = new ArrayDeque<>();

    /** Continues the queue, and is empty unless the queue is full. */
    private final SequencedMap<Subject, Object> overflow = new LinkedHashMap<>();

    private final Object key;
    private final Class<?> type;
    private final Consumer<Object> listener;
    private final int capacity;
    private boolean draining;
    private boolean removed;
    private boolean warned;

    <E> Mailbox(Object key, Class<E> type, Consumer<E> listener, int capacity) {
      this.key = key;
      this.type = type;
      this.listener = event -> listener.accept(type.cast(event));
      this.capacity = capacity;
    }

    /** Returns false if the event is lost. */
    synchronized boolean put(Object event) {
      if (removed || !type.isInstance(event)) {
        return true;
      }
      if (queue.size() >= capacity) {
        return event instanceof GossipEvent change ? keepLast(change) : addUp((EventGap) event);
      }
      queue.add(event);
      if (!draining) {
        draining = true;
        warned = false;
        runtime.spawn("weft-listener", this::drain);
      }
      return true;
    }

    private boolean addUp(EventGap gap) {
      Subject sender = new Subject(gap.from(), EventGap.class);
      long earlier = overflow.get(sender) instanceof EventGap old ? old.count() : 0;
      overflow.put(sender, new EventGap(gap.from(), gap.fromName(), earlier + gap.count()));
      return true;
    }

    private boolean keepLast(GossipEvent event) {
      if (!warned) {
        warned = true;
        LOG.warn("event=listener-full queued={} remedy=\"recover in listenGaps\"", capacity);
      }
      Object aspect = event instanceof GossipEvent.RecordChanged r ? r.key() : event.getClass();
      Subject subject = new Subject(event.member().id(), aspect);
      boolean supersedes = overflow.remove(subject) != null;
      boolean kept = !(event instanceof GossipEvent.OfUser) && overflow.size() < MAX_QUEUED;
      if (kept) {
        overflow.put(subject, event);
      }
      if (supersedes || !kept) {
        lost.incrementAndGet();
      }
      return kept;
    }

    synchronized void cancel() {
      removed = true;
    }

    private synchronized @Nullable Object next() {
      Object event = removed ? null : queue.poll();
      if (!overflow.isEmpty()) {
        queue.add(overflow.pollFirstEntry().getValue());
      }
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

  /** Registers a listener, which first receives the known events. Call it on the loop. */
  void add(Consumer<GossipEvent> listener, List<GossipEvent> known) {
    Mailbox mailbox = new Mailbox(listener, GossipEvent.class, listener, MAX_QUEUED + known.size());
    mailboxes.add(mailbox); // first, because a listener may remove itself on its first event
    known.forEach(mailbox::put);
  }

  void addForUserEvents(Consumer<UserEvent> listener) {
    mailboxes.add(
        new Mailbox(
            listener,
            GossipEvent.UserEventSeen.class,
            seen -> listener.accept(seen.event()),
            MAX_QUEUED));
  }

  /** Queues just one report, because the listener may rebuild a cache for each. */
  void addForGaps(Consumer<EventGap> listener) {
    mailboxes.add(new Mailbox(listener, EventGap.class, listener, 1));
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
    boolean kept = true;
    for (Mailbox mailbox : mailboxes) {
      kept &= mailbox.put(event);
    }
    if (!kept) {
      deliverGap(new EventGap(event.member().id(), event.member().name(), 1));
    }
  }

  /** Number of events dropped or skipped for slow listeners. */
  long lost() {
    return lost.get();
  }
}
