package io.weft.gossip.embed;

import io.weft.gossip.EventGap;
import io.weft.gossip.Member;
import io.weft.gossip.Query;
import io.weft.gossip.QueryFilter;
import io.weft.gossip.QueryResult;
import io.weft.gossip.Request;
import io.weft.gossip.RequestException;
import io.weft.gossip.RoundTrip;
import io.weft.gossip.UserEvent;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.core.GossipInput;
import io.weft.gossip.core.OwnerQuota;
import io.weft.gossip.transport.Transport;
import io.weft.security.identity.NodeId;
import io.weft.security.secret.ClusterSecret;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Embeds cluster membership, failure detection and replicated records in an application.
 *
 * <pre>{@code
 * ClusterSecret secret = ClusterSecret.parse(System.getenv("SHOP_SECRET"));
 * try (Membership shop =
 *     Membership.builder("web-1", secret)
 *         .bind(PeerAddress.parse("10.0.0.1:7940"))
 *         .seeds("10.0.0.2:7940", "10.0.0.3:7940")
 *         .start()) {
 *   shop.listen(event -> System.out.println(event));
 *   shop.put("http", "10.0.0.1:8080".getBytes(UTF_8));
 *   shop.members().forEach(System.out::println);
 *   shop.leave();
 * }
 * }</pre>
 *
 * <p><b>Trust.</b> Anyone who holds the {@link ClusterSecret} is a member. It encrypts and
 * authenticates every datagram, and derives the certificates for the TLS 1.3 links that carry large
 * records. It does not protect members from each other.
 *
 * <p><b>Names.</b> A member's identity derives from the secret and its name. A restart under the
 * same name is a new generation of the same member, and supersedes the old one immediately.
 * Concurrent members need distinct names, or they compete for one identity.
 *
 * <p><b>Network.</b> UDP and TCP share one port. TCP is used briefly to the seeds, for direct
 * requests, and by members with more than about 100 records, or with a record or labels above about
 * 700 bytes. Nothing is sent before {@link Builder#start}.
 *
 * <p><b>Threads.</b> There is one daemon thread for the protocol, two Netty threads, and a virtual
 * thread per busy listener. All methods are thread-safe and may be called from listeners. On an
 * interrupted thread they complete normally and preserve the interrupt status.
 *
 * <p>After {@link #close}, all other methods but {@link #removeListener} throw {@link
 * IllegalStateException}.
 */
public final class Membership implements AutoCloseable {
  /** How long {@link #leave} waits beyond the drain and linger times. */
  private static final long LEAVE_WAIT_MILLIS = 5_000;

  private final Transport transport;
  private final Listeners listeners;
  private final MemberLoop loop;
  private final DirectRequests requests;
  private final Duration drainTimeout;
  private final long leaveMillis;
  private final boolean leaveOnClose;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final AtomicBoolean stopped = new AtomicBoolean();

  Membership(
      Transport transport,
      Listeners listeners,
      MemberLoop loop,
      Duration drainTimeout,
      long lingerMillis,
      boolean leaveOnClose) {
    this.transport = transport;
    this.listeners = listeners;
    this.loop = loop;
    this.requests = new DirectRequests(loop);
    this.drainTimeout = drainTimeout;
    this.leaveMillis = drainTimeout.toMillis() + lingerMillis + LEAVE_WAIT_MILLIS;
    this.leaveOnClose = leaveOnClose;
  }

  /**
   * Returns a builder for a member.
   *
   * @param name unique in the cluster and stable across restarts; 1 to 63 letters, digits, dots,
   *     dashes and underscores
   * @param secret the cluster's shared secret
   */
  public static Builder builder(String name, ClusterSecret secret) {
    return new Builder(name, secret);
  }

  /**
   * Adds seeds, as {@link Builder#seeds} does.
   *
   * @throws UnknownHostException if none of them resolves
   * @throws IllegalArgumentException if an address is malformed
   */
  public void join(String... hosts) throws UnknownHostException {
    loop.checkOpen();
    loop.join(SeedNames.resolve(loop.runtime(), List.of(hosts), /* required= */ true));
  }

  /**
   * Returns a future that completes once this member has the others and their records. A member
   * with no seed but itself has joined from its start. The future fails with {@link
   * IllegalStateException}, which gives the reason, after the timeout or if this membership closes.
   */
  public CompletableFuture<Void> joined(Duration timeout) {
    loop.checkOpen();
    long nanos = Math.clamp(TimeUnit.NANOSECONDS.convert(timeout), 0, Long.MAX_VALUE / 4);
    return loop.<Optional<String>>submit(done ->
            (core, now) -> {
              core.joining().await(now + nanos, done::complete);
              core.drain(now);
            })
        .thenAcceptAsync(
            Membership::throwIfPresent, task -> loop.runtime().spawn("weft-joined", task));
  }

  private static void throwIfPresent(Optional<String> failure) {
    if (failure.isPresent()) {
      throw new IllegalStateException(failure.get());
    }
  }

  /** Returns the local member. */
  public Member self() {
    return loop.call(core -> core.gossip().self());
  }

  /**
   * Returns all members sorted by ID, including this one and those that failed or left. Filter with
   * {@link Member#state()} or {@link Member#present()}.
   */
  public List<Member> members() {
    return loop.call(core -> core.gossip().members());
  }

  /**
   * Finds a member by its exact name, among those that {@link #members} lists. It may have failed
   * or left, so check {@link Member#present()}. Processes that share a name share one identity, and
   * so are one member here. Should several members have the name, a present one is preferred, and
   * then the one that started last.
   */
  public Optional<Member> member(String name) {
    Objects.requireNonNull(name, "name");
    return members().stream()
        .filter(member -> member.name().equals(name))
        .max(Comparator.comparing(Member::present).thenComparingLong(Member::generation));
  }

  /**
   * Returns the round-trip time between two members: measured if one is this member, otherwise
   * estimated from network coordinates. Empty until they have been probed, which takes about one
   * second per cluster member.
   */
  public Optional<RoundTrip> roundTrip(NodeId a, NodeId b) {
    return loop.call(core -> core.gossip().roundTrip(a, b));
  }

  /**
   * Registers a listener. It first receives every known peer and the records of the present ones,
   * then every later change in order, without a gap. A peer's records are delivered again when it
   * rejoins. This member's own writes are not delivered. The listener runs on its own thread and
   * may block. Beyond a backlog of {@value Listeners#MAX_QUEUED}, it skips the changes that later
   * ones supersede, so it still reaches the current state. User events are then dropped, as are
   * changes beyond as many again, and {@link #listenGaps} reports how many.
   */
  public void listen(Consumer<GossipEvent> listener) {
    loop.call(core -> {
      listeners.add(listener, core.snapshot());
      return true;
    });
  }

  /**
   * Removes a listener and discards its queued events. A delivery that has begun still completes.
   *
   * @param listener the object that was passed to {@link #listen}, {@link #listenEvents} or {@link
   *     #listenGaps}
   * @return whether it was registered
   */
  public boolean removeListener(Consumer<?> listener) {
    return listeners.remove(listener);
  }

  /**
   * Writes a record owned by this member and replicates it to all others.
   *
   * @param key at most {@value GossipInput#MAX_KEY_BYTES} bytes of UTF-8, not beginning with '@'
   * @param value a member's keys, values and labels may total {@value OwnerQuota#MAX_BYTES} bytes,
   *     including {@value OwnerQuota#RECORD_BYTES} bytes of overhead per record
   * @throws IllegalArgumentException if a limit is exceeded; nothing is written
   */
  public void put(String key, byte[] value) {
    GossipInput.PutRecord record = new GossipInput.PutRecord(key, value);
    loop.runtime().trace("record sent", key, null, value);
    loop.perform((core, now) -> core.put(now, record));
  }

  /** Deletes one of this member's records if it exists. */
  public void remove(String key) {
    GossipInput.RemoveRecord record = new GossipInput.RemoveRecord(key);
    loop.perform((core, now) -> core.remove(now, record));
  }

  /**
   * Returns copies of the records under a prefix, by owner and key, for all present members
   * including this one.
   */
  public SortedMap<NodeId, SortedMap<String, byte[]>> records(String keyPrefix) {
    return loop.call(core -> core.gossip().records(keyPrefix));
  }

  /**
   * Replaces this member's labels. Keep them small, since every {@link Member} snapshot has them.
   *
   * @throws IllegalArgumentException if they are too many or too long
   */
  public void labels(SortedMap<String, String> labels) {
    GossipInput.SetLabels set = new GossipInput.SetLabels(labels);
    loop.perform((core, now) -> core.labels(now, set));
  }

  /**
   * Broadcasts an event. Once accepted, it arrives exactly once through {@link #listenEvents} on
   * every member, including this one, that is connected or returns within the catch-up window: five
   * minutes, or the cluster's last 16,384 events. A member that returns later learns of the gap
   * through {@link #listenGaps}.
   *
   * <p>An event from before the {@linkplain #joined join} counts as sent at the join. Events may
   * arrive out of order. They are held in memory, so one is lost if this member stops before any
   * peer has it; see {@link #leave}.
   *
   * @param name 1 to 128 bytes of UTF-8, without control characters
   * @param payload at most 512 bytes together with the name
   * @return the event's Lamport time; see {@link UserEvent#ltime}
   * @throws IllegalArgumentException if the name or payload is invalid
   * @throws IllegalStateException if events are sent faster than peers receive them; retry after a
   *     second. Also if this member is about to announce that it leaves
   */
  public long event(String name, byte[] payload) {
    GossipInput.FireEvent event = new GossipInput.FireEvent(0, name, payload);
    loop.runtime().trace("event sent", name, null, payload);
    loop.checkOpen();
    LongFunction<GossipInput> input = t -> new GossipInput.FireEvent(t, name, event.payload());
    CompletableFuture<GossipEvent.OfUser> outcome =
        loop.submit(done -> (core, now) -> core.fire(now, input, done));
    return switch (loop.await(outcome)) {
      case GossipEvent.Fired fired -> fired.ltime();
      case GossipEvent.OfUser refused -> throw refusal("event refused", name, refused);
    };
  }

  /**
   * Registers a listener that receives each later user event once, on its own thread. Listeners
   * registered with {@link #listen} receive them too. Events beyond a backlog of {@value
   * Listeners#MAX_QUEUED} are dropped for this listener alone, and reported to {@link #listenGaps}.
   */
  public void listenEvents(Consumer<UserEvent> listener) {
    loop.checkOpen();
    listeners.addForUserEvents(listener);
  }

  /**
   * Registers a listener for user events that this member missed and can no longer fetch, or that
   * it dropped because a listener's queue was full. An event counts once, however many listeners
   * lost it. While this listener is busy, the reports for one sender are added up. Use it to
   * rebuild whatever the events maintain, such as a cache. It runs on its own thread.
   */
  public void listenGaps(Consumer<EventGap> listener) {
    loop.call(core -> {
      listeners.addForGaps(listener);
      core.reportGapsTo(listeners::deliverGap);
      return true;
    });
  }

  /**
   * Queries the members that match a filter, including this one. Each acknowledges the query, and
   * responds if it has registered a handler with {@link #answer}. The query first waits for the
   * {@linkplain #joined join}.
   *
   * @param name as for an event
   * @param payload at most 512 bytes together with the name and filter (8 bytes per node, and 8 of
   *     overhead per label)
   * @param timeout 1 ms to 60 s, or zero for 3.2 s per decimal digit of the cluster size
   * @return a future that completes when all targets have replied or the timeout expires. It fails
   *     with {@link IllegalStateException} if this member does not join in time, 16 queries are
   *     open, too many events are queued, or this membership closes or fails
   * @throws IllegalArgumentException if an argument is invalid
   */
  public CompletableFuture<QueryResult> query(
      String name, byte[] payload, QueryFilter whom, Duration timeout) {
    GossipInput.Ask ask = new GossipInput.Ask(0, name, payload, whom, timeout.toMillis());
    loop.runtime().trace("query sent", name, null, payload);
    loop.checkOpen();
    return loop.<GossipEvent.OfUser>submit(done -> (core, now) -> core.ask(now, ask, done))
        .thenApplyAsync( // the caller's callbacks may block on the loop
            event ->
                switch (event) {
                  case GossipEvent.QueryEnded ended -> {
                    loop.runtime().trace("query ended", name, null, ended.result());
                    yield ended.result();
                  }
                  case GossipEvent.OfUser refused -> throw refusal("query refused", name, refused);
                },
            task -> loop.runtime().spawn("weft-query-result", task));
  }

  /**
   * Sets or replaces the handler for queries of this name. Each call runs on its own virtual thread
   * and may block. The reply has no payload if the handler returns {@code null} or throws, or if
   * {@value QueryHandler#MAX_RUNNING} calls are already running.
   *
   * @param handler returns at most 1,024 bytes
   */
  public void answer(String name, Function<Query, byte @Nullable []> handler) {
    answerAsync(name, query -> CompletableFuture.completedFuture(handler.apply(query)));
  }

  /**
   * Like {@link #answer}, for a handler that responds later, such as after a {@link #request} of
   * its own. The reply has no payload if the stage fails. A call counts as running until its stage
   * completes or the query times out.
   */
  public void answerAsync(
      String name, Function<Query, ? extends CompletionStage<byte @Nullable []>> handler) {
    QueryHandler running = new QueryHandler(handler, loop);
    loop.call(core -> {
      core.handle(name, running);
      return true;
    });
  }

  /**
   * Sends a request to one member, which may be this one, over their TLS link. The first request
   * opens the link, and later ones take one round trip. A request is delivered at most once, and
   * concurrent requests are not ordered. Cancelling the future does not withdraw the request.
   *
   * @param name selects the member's {@link #handle handler}; as for an event
   * @param payload at most {@value Request#MAX_PAYLOAD_BYTES} bytes
   * @param timeout 1 ms to 24 h, including the time to connect
   * @return the response, or a failure with {@link RequestException}, which says whether the
   *     request may have been delivered. At most 4,096 requests with 64 MiB may be open to one
   *     member
   * @throws IllegalArgumentException if an argument is invalid
   */
  public CompletableFuture<byte[]> request(
      NodeId to, String name, byte[] payload, Duration timeout) {
    return requests.request(to, name, payload, timeout);
  }

  /**
   * Sends a one-way message to one member's {@link #handle handler}, whose result is discarded. The
   * message is delivered at most once, and messages are not ordered. Arguments and limits are those
   * of {@link #request}.
   *
   * @return a future that completes once the member has accepted the message for its handler, which
   *     may still be running. Otherwise it fails with {@link RequestException}, and {@link
   *     #dropped} counts {@code SEND_FAILED}
   * @throws IllegalArgumentException if an argument is invalid
   */
  public CompletableFuture<@Nullable Void> send(
      NodeId to, String name, byte[] payload, Duration timeout) {
    return requests.send(to, name, payload, timeout);
  }

  /**
   * Sets or replaces the handler for {@link #request requests} and {@link #send messages} of this
   * name. Each call runs on its own virtual thread. If it throws or its stage fails, the requester
   * receives the exception's text.
   *
   * @param handler returns a stage that completes with at most {@value Request#MAX_PAYLOAD_BYTES}
   *     bytes
   */
  public void handle(String name, Function<Request, ? extends CompletionStage<byte[]>> handler) {
    requests.handle(name, handler);
  }

  private IllegalStateException refusal(String step, String name, GossipEvent.OfUser refused) {
    loop.runtime().trace(step, name, null, refused.cause());
    return new IllegalStateException(refused.cause());
  }

  /**
   * Returns drop counts by cause: {@code BAD_TAG} (encrypted with another secret), {@code
   * WRONG_CLUSTER}, {@code REPLAY}, {@code MALFORMED_...}, {@code EVENTS_MISSED} (see {@link
   * #listenGaps}), {@code SEND_FAILED} and {@code ONE_WAY_HANDLER_FAILED} (see {@link #send}), and
   * {@code INBOX_FULL} or {@code LISTENER_FULL} for local overload. It also counts each logged
   * reason for running alone or hidden: {@code SEED_UNRESOLVED}, {@code SEED_UNREACHABLE}, {@code
   * SEED_REJECTED}, {@code NAME_CONFLICT}, {@code ADDRESS_UNREACHABLE}, {@code ISOLATED}, {@code
   * FLAP_DAMPED} and {@code GOSSIP_REFUSED}.
   */
  public SortedMap<String, Long> dropped() {
    SortedMap<String, Long> counts = loop.call(MemberCore::dropped);
    countIfAny(counts, "INBOX_FULL", loop.droppedDatagrams());
    countIfAny(counts, "LISTENER_FULL", listeners.lost());
    return counts;
  }

  private static void countIfAny(SortedMap<String, Long> counts, String cause, long count) {
    if (count > 0) {
      counts.put(cause, count);
    }
  }

  /**
   * Marks a failed member as left, cluster-wide, which deletes its records and stops reconnection.
   * Does nothing unless this member sees it as failed. If it is alive, it rejoins.
   */
  public void forceLeave(NodeId member) {
    loop.perform((core, now) -> core.step(now, new GossipInput.ForceLeave(member)));
  }

  /**
   * Drains this member, announces its departure, and closes it.
   *
   * <ol>
   *   <li>New requests fail as {@link RequestException.Reason#UNREACHABLE} and not delivered, and
   *       new queries get no payload. Running handlers finish, and their responses are sent.
   *   <li>New events and one-way messages are refused, and the present peers acknowledge the
   *       accepted ones. A member that has events but no peer yet waits for one.
   *   <li>The announcement takes about a second.
   * </ol>
   *
   * <p>The first two steps together take at most {@link Builder#drainTimeout}, and no time on an
   * idle member. A warning is logged if they are cut short. This member's own open requests and
   * queries are not awaited.
   *
   * <p>On a handler's own thread, this waits for the other handlers and the announcement. The
   * member then closes in the background, once that handler has responded or another drain timeout
   * has passed.
   *
   * @throws IllegalStateException if events are lost because this member never reached its seeds.
   *     It is closed nevertheless
   */
  public void leave() {
    loop.checkOpen();
    boolean inHandler = announceLeave();
    // A simulated entry point cannot wait, so it gets here while the member is still draining.
    if (inHandler || !loop.departure().drained.isDone()) {
      stopWhenFinished();
    } else {
      throwIfPresent(stop());
    }
  }

  /** Returns whether the caller is a handler, whose response has yet to be sent. */
  private boolean announceLeave() {
    boolean inHandler = loop.departure().handlers.markLeaver();
    loop.put((core, now) -> {
      core.departure().begin(now, drainTimeout.toNanos());
      core.drain(now);
    });
    loop.runtime().await(loop.departure().left, leaveMillis);
    return inHandler;
  }

  private void stopWhenFinished() {
    if (loop.isOpen()) {
      var unused =
          loop.departure().finished.thenRun(() -> loop.runtime().spawn("weft-leave", this::stop));
    } else {
      stop();
    }
  }

  /**
   * Stops this member. Peers detect a failure, unless it has left or {@link Builder#leaveOnClose}
   * is set. Listeners still receive queued events. Idempotent.
   */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    if (leaveOnClose && loop.isOpen() && announceLeave()) {
      stopWhenFinished();
    } else {
      stop();
    }
  }

  /** Returns why events were lost, if this member never had a peer. */
  private Optional<String> stop() {
    if (!stopped.compareAndSet(false, true)) {
      return Optional.empty();
    }
    Optional<String> loss;
    try {
      if (loop.isOpen()) {
        loop.put(MemberCore::endDrain);
      }
    } finally {
      loss = loop.close(); // first, because it uses the transport
      transport.close();
      loop.departure().left.complete(false); // releases a concurrent leave()
    }
    return loss;
  }
}
