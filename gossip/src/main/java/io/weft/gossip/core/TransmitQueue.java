package io.weft.gossip.core;

import io.weft.security.identity.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Holds at most one update per subject, ordered by transmit count and then age. There is one FIFO
 * per count, and replaced entries are removed lazily.
 */
final class TransmitQueue<T> {
  enum Result {
    SENT,
    /** Not for this receiver. */
    SKIPPED,
    /** Does not fit. */
    NO_ROOM,
    /** No longer needs sending. */
    OBSOLETE
  }

  /** An offer stops after this many entries did not fit. */
  private static final int MAX_SKIPPED = 4;

  /** Compacts when replaced entries outnumber live ones by this much. */
  private static final int MAX_REPLACED = 64;

  private static final class Entry<T> {
    final NodeId subject;
    final T content;
    int transmits;
    boolean replaced;

    Entry(NodeId subject, T content) {
      this.subject = subject;
      this.content = content;
    }
  }

  private final IdTable<Entry<T>> newest = new IdTable<>();
  private final List<ArrayDeque<Entry<T>>> byTransmits = new ArrayList<>();
  private int queued;

  /** Cached, because every message checks it. */
  private boolean empty = true;

  boolean isEmpty() {
    return empty;
  }

  int size() {
    return newest.size();
  }

  @Nullable T get(NodeId subject) {
    Entry<T> entry = newest.get(subject);
    return entry == null ? null : entry.content;
  }

  int transmits(NodeId subject) {
    Entry<T> entry = newest.get(subject);
    return entry == null ? 0 : entry.transmits;
  }

  /** Replaces the subject's update and resets its transmit count. */
  void put(NodeId subject, T content) {
    remove(subject);
    Entry<T> entry = new Entry<>(subject, content);
    newest.put(subject, entry);
    empty = false;
    queue(0).addLast(entry);
    queued++;
    if (queued > 2 * newest.size() + MAX_REPLACED) {
      queued = 0;
      for (ArrayDeque<Entry<T>> queue : byTransmits) {
        queue.removeIf(p -> p.replaced);
        queued += queue.size();
      }
    }
  }

  void remove(NodeId subject) {
    Entry<T> entry = newest.remove(subject);
    empty = newest.isEmpty();
    if (entry != null) {
      entry.replaced = true;
    }
  }

  /** Offers entries until the message is full, and drops those sent {@code limit} times. */
  void offer(int limit, BiFunction<NodeId, T, Result> receiver) {
    if (empty) {
      return;
    }
    List<Entry<T>> sent = new ArrayList<>();
    List<Entry<T>> later = new ArrayList<>();
    int skipped = 0;
    for (int times = 0; times < byTransmits.size() && skipped < MAX_SKIPPED; times++) {
      ArrayDeque<Entry<T>> queue = byTransmits.get(times);
      while (!queue.isEmpty() && skipped < MAX_SKIPPED) {
        Entry<T> entry = queue.removeFirst();
        if (entry.replaced) {
          queued--;
          continue;
        }
        switch (receiver.apply(entry.subject, entry.content)) {
          case SENT -> sent.add(entry);
          case OBSOLETE -> drop(entry);
          case SKIPPED -> later.add(entry);
          case NO_ROOM -> {
            later.add(entry);
            skipped++;
          }
        }
      }
      for (int i = later.size() - 1; i >= 0; i--) {
        queue.addFirst(later.get(i));
      }
      later.clear();
    }
    for (Entry<T> entry : sent) {
      if (++entry.transmits < limit) {
        queue(entry.transmits).addLast(entry);
      } else {
        drop(entry);
      }
    }
    if (empty) {
      byTransmits.clear(); // an ArrayDeque never shrinks
      queued = 0;
    }
  }

  private void drop(Entry<T> entry) {
    newest.remove(entry.subject);
    empty = newest.isEmpty();
    queued--;
  }

  private ArrayDeque<Entry<T>> queue(int transmits) {
    while (byTransmits.size() <= transmits) {
      byTransmits.add(new ArrayDeque<>());
    }
    return byTransmits.get(transmits);
  }
}
