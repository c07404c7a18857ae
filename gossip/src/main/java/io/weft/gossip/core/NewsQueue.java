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
final class NewsQueue<T> {
  enum Answer {
    TOLD,
    /**
     * Not for this receiver.
     */
    LATER,
    /**
     * Does not fit.
     */
    NO_ROOM,
    /**
     * No longer needs sending.
     */
    OLD
  }

  /**
   * An offer stops after this many entries did not fit.
   */
  private static final int MISFITS = 4;

  /**
   * Compacts when replaced entries outnumber live ones by this much.
   */
  private static final int MAX_REPLACED = 64;

  private static final class Piece<T> {
    final NodeId subject;
    final T content;
    int timesTold;
    boolean replaced;

    Piece(NodeId subject, T content) {
      this.subject = subject;
      this.content = content;
    }
  }

  private final IdTable<Piece<T>> newest = new IdTable<>();
  private final List<ArrayDeque<Piece<T>>> byTimesTold = new ArrayList<>();
  private int queued;

  /**
   * Cached, because every message checks it.
   */
  private boolean empty = true;

  boolean isEmpty() {
    return empty;
  }

  int size() {
    return newest.size();
  }

  @Nullable T get(NodeId subject) {
    Piece<T> piece = newest.get(subject);
    return piece == null ? null : piece.content;
  }

  int timesTold(NodeId subject) {
    Piece<T> piece = newest.get(subject);
    return piece == null ? 0 : piece.timesTold;
  }

  /**
   * Replaces the subject's update and resets its transmit count.
   */
  void put(NodeId subject, T content) {
    remove(subject);
    Piece<T> piece = new Piece<>(subject, content);
    newest.put(subject, piece);
    empty = false;
    queue(0).addLast(piece);
    queued++;
    if (queued > 2 * newest.size() + MAX_REPLACED) {
      queued = 0;
      for (ArrayDeque<Piece<T>> queue : byTimesTold) {
        queue.removeIf(p -> p.replaced);
        queued += queue.size();
      }
    }
  }

  void remove(NodeId subject) {
    Piece<T> piece = newest.remove(subject);
    empty = newest.isEmpty();
    if (piece != null) {
      piece.replaced = true;
    }
  }

  /**
   * Offers entries until the message is full, and drops those sent {@code limit} times.
   */
  void offer(int limit, BiFunction<NodeId, T, Answer> receiver) {
    if (empty) {
      return;
    }
    List<Piece<T>> told = new ArrayList<>();
    List<Piece<T>> later = new ArrayList<>();
    int misfits = 0;
    for (int times = 0; times < byTimesTold.size() && misfits < MISFITS; times++) {
      ArrayDeque<Piece<T>> queue = byTimesTold.get(times);
      while (!queue.isEmpty() && misfits < MISFITS) {
        Piece<T> piece = queue.removeFirst();
        if (piece.replaced) {
          queued--;
          continue;
        }
        switch (receiver.apply(piece.subject, piece.content)) {
          case TOLD -> told.add(piece);
          case OLD -> drop(piece);
          case LATER -> later.add(piece);
          case NO_ROOM -> {
            later.add(piece);
            misfits++;
          }
        }
      }
      for (int i = later.size() - 1; i >= 0; i--) {
        queue.addFirst(later.get(i));
      }
      later.clear();
    }
    for (Piece<T> piece : told) {
      if (++piece.timesTold < limit) {
        queue(piece.timesTold).addLast(piece);
      } else {
        drop(piece);
      }
    }
  }

  private void drop(Piece<T> piece) {
    newest.remove(piece.subject);
    empty = newest.isEmpty();
    queued--;
  }

  private ArrayDeque<Piece<T>> queue(int timesTold) {
    while (byTimesTold.size() <= timesTold) {
      byTimesTold.add(new ArrayDeque<>());
    }
    return byTimesTold.get(timesTold);
  }
}
