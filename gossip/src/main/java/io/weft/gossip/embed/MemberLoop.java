package io.weft.gossip.embed;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.link.LinkInput;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.DatagramBacklog;
import io.weft.gossip.transport.Transport;
import io.weft.gossip.transport.TransportListener;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Feeds a {@link MemberCore} on its loop. Datagrams beyond the {@link DatagramBacklog} are dropped,
 * which gossip tolerates; other producers block.
 */
final class MemberLoop implements TransportListener {
  private static final long POLL_MILLIS = 100;

  interface Task {
    void run(MemberCore core, long nowNanos);
  }

  private final MemberRuntime runtime;
  private final MemberCore core;
  private final Transport transport;
  private final SeedNames seeds;
  private final MemberRuntime.Loop loop;
  private final DatagramBacklog backlog = new DatagramBacklog();

  private final AtomicLong numbers = new AtomicLong();

  /** Pending asynchronous operations; the core bounds their number. */
  private final Map<Long, CompletableFuture<?>> pending = new ConcurrentHashMap<>();

  /** The transport thread that last received a request or response. */
  private volatile @Nullable Executor requestThread;

  private volatile boolean closed;
  private volatile @Nullable Throwable failure;

  MemberLoop(String name, MemberCore core, Transport transport, MemberRuntime runtime) {
    this.runtime = runtime;
    this.core = core;
    this.transport = transport;
    this.seeds = new SeedNames(runtime);
    this.loop = runtime.newLoop("weft-member-" + name, this::nextDeadlineNanos, this::runDue);
  }

  MemberRuntime runtime() {
    return runtime;
  }

  /** Only its futures and handlers may be used outside the loop. */
  Departure departure() {
    return core.departure();
  }

  boolean isOpen() {
    return !closed;
  }

  void start() {
    transport.start(this);
  }

  void join(Map<String, List<PeerAddress>> resolved) {
    perform((c, now) -> {
      c.joining().expectSeeds();
      seeds.add(c, now, resolved);
    });
  }

  /** Queues a task, blocking while the queue is full. */
  void put(Task task) {
    loop.execute(() -> run(task));
  }

  /** Queues a task that sends on a request link, preferably for the thread that will write. */
  void putForLink(Task task) {
    Executor helper = requestThread;
    if (helper == null) {
      put(task);
    } else {
      loop.execute(() -> run(task), helper);
    }
  }

  /** Runs a function on the loop and waits for its result. */
  <T> T call(Function<MemberCore, T> function) {
    CompletableFuture<T> result = new CompletableFuture<>();
    put((c, now) -> {
      try {
        result.complete(function.apply(c));
      } catch (RuntimeException e) {
        result.completeExceptionally(e);
      }
    });
    return await(result);
  }

  /**
   * Runs a task on the loop and waits for it.
   *
   * @throws IllegalArgumentException if the core rejects it, leaving its state unchanged
   */
  void perform(Task task) {
    checkOpen();
    CompletableFuture<Optional<IllegalArgumentException>> outcome = new CompletableFuture<>();
    put((c, now) -> {
      try {
        task.run(c, now);
        outcome.complete(Optional.empty());
      } catch (IllegalArgumentException refusal) {
        outcome.complete(Optional.of(refusal));
      }
    });
    await(outcome)
        .ifPresent(refusal -> {
          throw new IllegalArgumentException(refusal.getMessage(), refusal);
        });
  }

  /** Starts an asynchronous operation, which fails if the loop stops. */
  <T> CompletableFuture<T> submit(Function<CompletableFuture<T>, Task> task) {
    return submit(task, this::put);
  }

  <T> CompletableFuture<T> submit(Function<CompletableFuture<T>, Task> task, Consumer<Task> queue) {
    CompletableFuture<T> result = runtime.newFuture();
    long number = numbers.incrementAndGet();
    pending.put(number, result);
    queue.accept(task.apply(result));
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
    while (!result.isDone()) {
      checkOpen();
      runtime.await(result, POLL_MILLIS);
    }
    if (result.isCompletedExceptionally()) {
      checkOpen();
      throw new IllegalStateException("the membership request failed", result.exceptionNow());
    }
    return result.resultNow();
  }

  /** Throws {@link IllegalStateException} if the loop is closed or has failed. */
  void checkOpen() {
    if (closed) {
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

  /**
   * Computes the next deadline as a task, so that an error here also releases the waiting callers.
   */
  private long nextDeadlineNanos() {
    long[] next = new long[1];
    run((c, now) -> next[0] = Math.min(c.nextDeadlineNanos(), seeds.nextDeadlineNanos()));
    return next[0];
  }

  private void runDue() {
    run((c, now) -> {
      c.runDue(now);
      seeds.runDue(now, this::put);
    });
  }

  private void run(Task task) {
    try {
      task.run(core, runtime.nanoTime());
    } catch (RuntimeException | Error e) {
      // Stop rather than gossip corrupt state; peers will detect the failure.
      failure = e;
      closed = true;
      // Outside the loop, because a callback may call close(), which waits for it.
      runtime.spawn("weft-member-ended", this::failPending);
      throw e;
    }
  }

  /** Stops without running queued tasks, and returns the result of {@link Joining#stopped}. */
  Optional<String> close() {
    closed = true;
    loop.close();
    failPending();
    return failure == null ? core.joining().stopped(runtime.nanoTime()) : Optional.empty();
  }

  @Override
  public void datagram(PeerAddress from, byte[] payload) {
    if (backlog.admit(payload)) {
      put((c, now) -> {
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
    Task task = (c, now) -> c.message(now, linkId, channel, payload);
    if (channel == Channel.REQUEST) {
      requestThread = transport.executor(linkId).orElse(null);
      loop.execute(() -> run(task), Runnable::run);
    } else {
      put(task);
    }
  }

  @Override
  public void closed(long linkId, String cause) {
    put((c, now) -> c.closed(now, new LinkInput.Closed(linkId, cause)));
  }
}
