package io.weft.gossip.embed;

import io.weft.gossip.core.GossipEvent;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers events on one virtual thread per listener, so that a slow listener blocks nothing else.
 */
final class Listeners {
  /** Queue capacity per listener; further events are dropped and counted. */
  static final int MAX_QUEUED = 65_536;

  private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

  private final List<Mailbox> mailboxes = new CopyOnWriteArrayList<>();
  private final AtomicLong lost = new AtomicLong();

  private final class Mailbox {
    private final BlockingQueue<Runnable> queue = new ArrayBlockingQueue<>(MAX_QUEUED);
    private final Consumer<GossipEvent> listener;
    private final Thread thread;
    private boolean ended;

    Mailbox(Consumer<GossipEvent> listener) {
      this.listener = listener;
      this.thread = Thread.ofVirtual().name("weft-listener").unstarted(this::run);
    }

    void put(GossipEvent event) {
      if (!queue.offer(() -> deliver(event))) {
        lost.incrementAndGet();
      }
    }

    /** Stops the thread after the queued events. */
    void end() {
      if (!queue.offer(() -> ended = true)) {
        thread.interrupt();
      }
    }

    private void deliver(GossipEvent event) {
      try {
        listener.accept(event);
      } catch (RuntimeException e) {
        LOG.warn("event=listener-failed on={}", event.getClass().getSimpleName(), e);
      }
    }

    private void run() {
      try {
        while (!ended) {
          queue.take().run();
        }
      } catch (InterruptedException e) {
        // The queue was full at close, so the remaining events are dropped.
      }
    }
  }

  /** Registers a listener, replaying {@code known} first. */
  void add(Consumer<GossipEvent> listener, List<GossipEvent> known) {
    Mailbox mailbox = new Mailbox(listener);
    known.forEach(mailbox::put);
    mailboxes.add(mailbox);
    mailbox.thread.start();
  }

  void deliver(GossipEvent event) {
    mailboxes.forEach(m -> m.put(event));
  }

  /** Number of events dropped for slow listeners. */
  long lost() {
    return lost.get();
  }

  void close() {
    mailboxes.forEach(Mailbox::end);
  }
}
