package io.weft.node.dns.upstream;

import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.Response;
import io.weft.overlay.dns.QueryType;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Looks up one name in Docker's resolver without waiting for its upstream servers, which get every
 * name that Docker lacks and may be unreachable.
 *
 * <p>A timeout alone would mistake a stalled engine for one that lacks the name, and the client
 * could get another container's address. So silence counts only after the resolver has responded to
 * a later probe.
 */
public final class EngineLookup {
  /** The wait before the probe, and again after its response. */
  private static final int WAIT_MILLIS = 500;

  /** Only this TTL distinguishes Docker's container records from those that it relays. */
  private static final int CONTAINER_TTL_SECONDS = 600;

  private static final Set<QueryType> CONTAINER_TYPES =
      Set.of(QueryType.A, QueryType.AAAA, QueryType.PTR);

  private EngineLookup() {}

  /** Completes with Docker's response, or with a timeout if Docker waits for its own upstream. */
  public static CompletableFuture<Outcome> query(
      Transport transport, List<Upstream> engine, Query query, boolean tcp) {
    CompletableFuture<Outcome> result = Failover.query(transport, engine, query, tcp).copy();
    unlessDone(transport, result, () -> probe(transport, engine, result));
    return result;
  }

  private static void probe(
      Transport transport, List<Upstream> engine, CompletableFuture<Outcome> result) {
    var _ =
        Failover.query(transport, engine, Query.empty(transport.nextQueryId()), false)
            .thenAccept(outcome ->
                unlessDone(
                    transport,
                    result,
                    outcome == Outcome.Failure.NO_SOCKET
                        ? () -> probe(transport, engine, result)
                        : () -> result.complete(Outcome.Failure.TIMEOUT)));
  }

  private static void unlessDone(Transport transport, CompletableFuture<?> result, Runnable next) {
    CompletableFuture<Void> timer = transport.after(WAIT_MILLIS);
    var _ = timer.thenRun(next);
    var _ = result.thenRun(() -> timer.cancel(false));
  }

  /** Whether Docker's response starts with a container's address or reverse name. */
  public static boolean isContainer(Response response) {
    return response.answerRecords().stream()
        .limit(1)
        .anyMatch(first ->
            CONTAINER_TYPES.contains(QueryType.of(first.type()))
                && first.ttlSeconds() == CONTAINER_TTL_SECONDS);
  }
}
