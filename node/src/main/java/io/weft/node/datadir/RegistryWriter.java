package io.weft.node.datadir;

import io.weft.overlay.agent.control.HostOptions.SavedRegistry;
import io.weft.overlay.agent.control.RegistryTail;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves the registry replica off the control loop. Only the newest pending snapshot is written. */
public final class RegistryWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("weft");
  private static final long CLOSE_SECONDS = 10;

  /** Writes a snapshot durably. */
  public interface Saving {
    void save(long index, byte[] state) throws IOException;

    default void save(RegistryTail tail) throws IOException {
      SavedRegistry whole = tail.replay();
      save(whole.index(), whole.state().toByteArray());
    }
  }

  private final Saving saving;
  private final Consumer<String> failed;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Thread thread;
  private PendingWrites.@Nullable Write next;
  private boolean writing;
  private boolean closed;
  private boolean ended;

  /**
   * Starts the thread.
   *
   * @param failed receives the cause if the thread dies
   */
  public RegistryWriter(Saving saving, Consumer<String> failed) {
    this.saving = saving;
    this.failed = failed;
    this.thread = Thread.ofPlatform().name("weft-registry-copy").daemon(true).start(this::run);
  }

  /** Queues a snapshot, replacing any pending one. */
  public void put(long index, byte[] state) {
    queue(() -> saving.save(index, state));
  }

  public void put(RegistryTail tail) {
    queue(() -> saving.save(tail));
  }

  private void queue(PendingWrites.Write write) {
    lock.lock();
    try {
      next = write;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Waits until the pending write has completed or its failure was logged. */
  public void await() {
    lock.lock();
    try {
      while ((next != null || writing) && !ended) {
        changed.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    try {
      PendingWrites.Write copy;
      while ((copy = take()) != null) {
        write(copy);
      }
    } catch (Error e) {
      failed.accept("cannot write the registry replica: " + e);
      throw e;
    } finally {
      end();
    }
  }

  private void write(PendingWrites.Write copy) {
    try {
      copy.run();
    } catch (IOException | RuntimeException e) {
      // Only a copy: the voters hold the registry.
      LOG.warn("event=registry-not-saved cause=\"{}\"", e.getMessage());
    } finally {
      written();
    }
  }

  /** Releases waiters when the thread exits. */
  private void end() {
    lock.lock();
    try {
      ended = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Waits for the next snapshot; returns null once closed and drained. */
  private PendingWrites.@Nullable Write take() {
    lock.lock();
    try {
      while (next == null && !closed) {
        changed.awaitUninterruptibly();
      }
      PendingWrites.Write taken = next;
      next = null;
      writing = taken != null;
      return taken;
    } finally {
      lock.unlock();
    }
  }

  private void written() {
    lock.lock();
    try {
      writing = false;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Flushes and stops the thread. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    try {
      thread.join(TimeUnit.SECONDS.toMillis(CLOSE_SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
