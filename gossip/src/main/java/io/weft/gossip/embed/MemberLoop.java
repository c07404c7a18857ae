package io.weft.gossip.embed;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.link.LinkInput;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.DatagramBacklog;
import io.weft.gossip.transport.Transport;
import io.weft.gossip.transport.TransportListener;
import io.weft.security.identity.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread and input queue of a {@link MemberCore}. Datagrams beyond the {@link DatagramBacklog}
 * are dropped, which gossip tolerates; other producers block.
 */
final class MemberLoop implements TransportListener {
  static final int MAX_QUEUED = 16_384;

  private static final Logger LOG = LoggerFactory.getLogger(MemberLoop.class);
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long CLOSE_WAIT_MILLIS = 5_000;
  private static final long POLL_MILLIS = 100;

  interface Task {
    void run(MemberCore core, long nowNanos);
  }

  private final BlockingQueue<Task> queue = new ArrayBlockingQueue<>(MAX_QUEUED);
  private final MemberCore core;
  private final Transport transport;
  private final Thread thread;
  private final DatagramBacklog backlog = new DatagramBacklog();

  private final AtomicLong numbers = new AtomicLong();

  /** Pending asynchronous operations; the core bounds their number. */
  private final Map<Long, CompletableFuture<?>> pending = new ConcurrentHashMap<>();

  private volatile boolean closed;
  private volatile @Nullable Throwable failure;

  MemberLoop(String name, MemberCore core, Transport transport) {
    this.core = core;
    this.transport = transport;
    this.thread = Thread.ofPlatform().name("weft-member-" + name).daemon(true).unstarted(this::run);
  }

  void start() {
    thread.start();
    transport.start(this);
  }

  /** Queues a task, blocking while the queue is full. */
  void put(Task task) {
    try {
      while (!closed && !queue.offer(task, 1, TimeUnit.SECONDS)) {
        LOG.warn("event=member-loop-full queued={}", MAX_QUEUED);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs a function on the loop thread and waits for its result. */
  <T> T call(Function<MemberCore, T> function) {
    CompletableFuture<T> result = new CompletableFuture<>();
    put(
        (c, now) -> {
          try {
            result.complete(function.apply(c));
          } catch (RuntimeException e) {
            result.completeExceptionally(e);
          }
        });
    return await(result);
  }

  /**
   * Runs a task on the loop thread and waits for it.
   *
   * @throws IllegalArgumentException if the core rejects it, leaving its state unchanged
   */
  void perform(Task task) {
    checkOpen();
    CompletableFuture<Optional<IllegalArgumentException>> outcome = new CompletableFuture<>();
    put(
        (c, now) -> {
          try {
            task.run(c, now);
            outcome.complete(Optional.empty());
          } catch (IllegalArgumentException refusal) {
            outcome.complete(Optional.of(refusal));
          }
        });
    await(outcome)
        .ifPresent(
            refusal -> {
              throw new IllegalArgumentException(refusal.getMessage(), refusal);
            });
  }

  /** Starts an asynchronous operation, which fails if the loop stops. */
  <T> CompletableFuture<T> submit(Function<CompletableFuture<T>, Task> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    long number = numbers.incrementAndGet();
    pending.put(number, result);
    put(task.apply(result));
    if (closed) {
      failPending(); // the queue may never be polled again
    }
    return result.whenComplete((value, error) -> pending.remove(number));
  }

  private void failPending() {
    pending.values().forEach(result -> result.completeExceptionally(ended()));
  }

  /** Waits for the result, or throws if the loop stops. */
  <T> T await(CompletableFuture<T> result) {
    while (true) {
      try {
        return result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        checkOpen();
      } catch (ExecutionException e) {
        checkOpen();
        throw new IllegalStateException("the membership request failed", e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while waiting for the membership", e);
      }
    }
  }

  /** Throws {@link IllegalStateException} if the loop is closed or has failed. */
  void checkOpen() {
    if (closed || !thread.isAlive()) {
      throw ended();
    }
  }

  private IllegalStateException ended() {
    Throwable defect = failure;
    return defect == null
        ? new IllegalStateException("this membership is closed: start another")
        : new IllegalStateException("this membership has failed: " + defect, defect);
  }

  /** Number of datagrams dropped because the backlog was full. */
  long droppedDatagrams() {
    return backlog.dropped();
  }

  private void run() {
    try {
      while (!closed) {
        long wait = Math.min(core.nextDeadlineNanos() - System.nanoTime(), MAX_WAIT_NANOS);
        Task task = wait > 0 ? queue.poll(wait, TimeUnit.NANOSECONDS) : queue.poll();
        if (task != null) {
          task.run(core, System.nanoTime());
        }
        core.runDue(System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      // Stop rather than gossip corrupt state; peers will detect the failure.
      LOG.error("event=membership-failed", e);
      failure = e;
    } finally {
      closed = true;
      // On another thread, because a callback may call close(), which joins this one.
      Thread.ofVirtual().name("weft-member-ended").start(this::failPending);
    }
  }

  /** Stops without running queued tasks. */
  void close() {
    closed = true;
    boolean _ = queue.offer((c, now) -> {});
    try {
      thread.join(CLOSE_WAIT_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    failPending(); // the loop thread may be stuck
  }

  @Override
  public void datagram(PeerAddress from, byte[] payload) {
    if (backlog.admit(payload)) {
      put(
          (c, now) -> {
            backlog.taken(payload);
            c.datagram(now, from, payload);
          });
    }
  }

  @Override
  public void dialed(long linkId, NodeId peer) {
    put((c, now) -> c.linked(now, linkId, peer, new LinkInput.Dialed(linkId, peer)));
  }

  @Override
  public void dialFailed(long linkId, String cause) {
    put((c, now) -> c.step(now, new LinkInput.DialFailed(linkId, cause)));
  }

  @Override
  public void accepted(long linkId, NodeId peer, PeerAddress from) {
    put((c, now) -> c.linked(now, linkId, peer, new LinkInput.Accepted(linkId, peer, from)));
  }

  @Override
  public void acceptedAnonymous(long linkId, PeerAddress from) {
    transport.close(linkId); // embedded clusters have no join protocol
    put((c, now) -> c.countDropped("LINK_WITHOUT_CERTIFICATE"));
  }

  @Override
  public void message(long linkId, Channel channel, byte[] payload) {
    put((c, now) -> c.message(now, linkId, channel, payload));
  }

  @Override
  public void closed(long linkId, String cause) {
    put((c, now) -> c.closed(now, new LinkInput.Closed(linkId, cause)));
  }
}
