package io.weft.node.dns.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.collect.BoundedMap;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queries the servers of forwarded zones for one namespace. It tries the next server while it still
 * waits for the previous one, so failover is quick and a distant server still works.
 *
 * <p>Identical questions share one exchange. That also breaks forwarding loops: a query that comes
 * back waits for the original instead of going round again.
 */
public final class ZoneForwarder {
  private static final int STAGGER_MILLIS = 400;

  /** The timeout of an exchange, below the 5 s that glibc, musl and Go wait. */
  private static final int TIMEOUT_MILLIS = 3_000;

  /** How long a referral waits for another server, which may be recursive. */
  private static final int REFERRAL_MILLIS = 1_000;

  private static final int ATTEMPTS_PER_SERVER = 2;
  private static final int MAX_REMEMBERED = 256;

  private record Key(ByteBuf question, boolean tcp, List<Upstream> servers) {}

  private final Transport transport;
  private final Map<Key, Exchange> exchanges = new HashMap<>();
  private final SequencedMap<List<Upstream>, Upstream> lastResponder =
      BoundedMap.inInsertionOrder(MAX_REMEMBERED);

  public ZoneForwarder(Transport transport) {
    // A zone's server may also be a default one, and fail only for that zone.
    this.transport = transport.withOwnQuota();
  }

  /** Sends the {@link Query#minimal} query, and accepts only NOERROR, NXDOMAIN or truncation. */
  public CompletableFuture<Outcome> query(List<Upstream> servers, Query query, boolean tcp) {
    if (servers.isEmpty() || !query.isOrdinary()) {
      return CompletableFuture.completedFuture(Outcome.Failure.NO_SOCKET);
    }
    Key key = new Key(query.minimal(0).message(), tcp, servers);
    Exchange exchange = exchanges.computeIfAbsent(key, _ -> new Exchange(key, query));
    if (exchange.clients == Transport.MAX_WAITING) {
      return CompletableFuture.completedFuture(Outcome.Failure.NO_SOCKET);
    }
    exchange.join();
    return exchange.result;
  }

  private final class Exchange {
    private final Key key;
    private final Query query;
    private final List<Upstream> servers;
    private final CompletableFuture<Outcome> result = new CompletableFuture<>();

    /** The sockets and timers. */
    private final List<CompletableFuture<?>> pending = new ArrayList<>();

    private final Set<Upstream> tried = new HashSet<>();
    private @Nullable Outcome referral;
    private int clients;
    private int started;
    private int failed;

    Exchange(Key key, Query query) {
      this.key = key;
      this.query = query;
      servers = new ArrayList<>(key.servers());
      Collections.rotate(servers, -Math.max(0, servers.indexOf(lastResponder.get(servers))));
    }

    void join() {
      if (clients++ == 0) {
        await(transport.after(TIMEOUT_MILLIS), _ -> finish(Outcome.Failure.TIMEOUT));
        attempt(0);
      }
    }

    /** Starts the attempt with this number, unless it has started already. */
    private void attempt(int number) {
      if (number == started && number < ATTEMPTS_PER_SERVER * servers.size()) {
        Upstream server = servers.get(started++ % servers.size());
        await(transport.after(STAGGER_MILLIS), _ -> attempt(number + 1));
        Query minimal = query.minimal(transport.nextQueryId());
        await(
            transport.exchange(server, minimal, key.tcp(), TIMEOUT_MILLIS),
            outcome -> receive(server, outcome));
      }
    }

    private void receive(Upstream server, Outcome outcome) {
      tried.add(server);
      if (outcome instanceof Outcome.Responded(Response response) && isUsable(response)) {
        if (response.referral() == null) {
          lastResponder.putLast(key.servers(), server);
          finish(outcome);
          return;
        }
        referral = outcome;
        await(transport.after(REFERRAL_MILLIS), _ -> finish(outcome));
      }
      if (referral != null && tried.containsAll(servers)) {
        finish(referral);
      } else if (++failed == ATTEMPTS_PER_SERVER * servers.size()) {
        finish(Outcome.Failure.UNREACHABLE);
      } else {
        attempt(started);
      }
    }

    private boolean isUsable(Response response) {
      return (response.answer() != null || (!key.tcp() && response.isTruncated()))
          && (response.is(DnsResponseCode.NOERROR) || response.is(DnsResponseCode.NXDOMAIN));
    }

    private void finish(Outcome outcome) {
      exchanges.remove(key);
      pending.forEach(future -> future.cancel(false));
      result.complete(outcome);
    }

    private <T> void await(CompletableFuture<T> future, Consumer<T> next) {
      pending.add(future);
      var _ = future.thenAccept(next);
    }
  }
}
