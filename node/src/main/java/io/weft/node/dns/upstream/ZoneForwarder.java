package io.weft.node.dns.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.node.dns.pipeline.Request;
import io.weft.node.dns.socket.DnsLoop;
import io.weft.node.dns.socket.Forwarder;
import io.weft.node.dns.wire.Answer;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.WireRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Queries the servers of forwarded zones for one namespace. It tries the next server while it still
 * waits for the previous one, so failover is quick and a distant server still works.
 *
 * <p>Identical questions share one exchange. That also breaks forwarding loops: a query that comes
 * back waits for the original instead of going round again. Runs on the event loop.
 */
public final class ZoneForwarder {
  private static final int STAGGER_MILLIS = 400;

  /** The timeout of an exchange, below the 5 s that glibc, musl and Go wait. */
  private static final int TIMEOUT_MILLIS = 3_000;

  private static final int ATTEMPTS_PER_SERVER = 2;
  private static final int MAX_REMEMBERED = 256;

  private record Key(ByteBuf question, boolean tcp, List<Upstream> servers) {}

  private final DnsLoop loop;
  private final Forwarder forwarder;
  private final Map<Key, Exchange> exchanges = new HashMap<>();
  private final Map<List<Upstream>, Upstream> lastResponder = new HashMap<>();
  private int waiting;

  public ZoneForwarder(DnsLoop loop, Forwarder forwarder) {
    this.loop = loop;
    // An unreachable zone must not use up the quota for other names.
    this.forwarder = forwarder.withOwnQuota();
  }

  /** Replies exactly once, with SERVFAIL if no server gives an answer. */
  public void forward(Request request, List<Upstream> servers) {
    if (servers.isEmpty() || waiting == DnsLoop.MAX_FORWARDS || !request.query().isOrdinary()) {
      request.finish(DnsResponseCode.SERVFAIL);
      return;
    }
    waiting++;
    Key key = new Key(request.query().minimal(0).message(), request.tcp(), servers);
    exchanges.computeIfAbsent(key, Exchange::new).add(request);
  }

  private final class Exchange {
    private final Key key;
    private final List<Upstream> servers;
    private final List<Request> requests = new ArrayList<>();
    private final List<Channel> sockets = new ArrayList<>();
    private final List<Future<?>> timers = new ArrayList<>();
    private int started;
    private int failed;

    Exchange(Key key) {
      this.key = key;
      servers = new ArrayList<>(key.servers());
      Collections.rotate(servers, -Math.max(0, servers.indexOf(lastResponder.get(servers))));
    }

    void add(Request request) {
      requests.add(request);
      if (requests.size() == 1) {
        after(TIMEOUT_MILLIS, () -> finish(null));
        attempt(0);
      }
    }

    /** Starts the attempt with this number, unless it has started already. */
    private void attempt(int number) {
      if (number == started && number < ATTEMPTS_PER_SERVER * servers.size()) {
        Upstream server = servers.get(started++ % servers.size());
        after(STAGGER_MILLIS, () -> attempt(number + 1));
        Query query = requests.getFirst().query().minimal(loop.nextQueryId());
        forwarder.forward(
            query, key.tcp(), List.of(server), sockets::add, in -> receive(server, query, in));
      }
    }

    private void receive(Upstream server, Query query, ByteBuf response) {
      if (exchanges.get(key) == this) {
        DnsResponseCode code = WireRecord.code(response);
        boolean parsed = Answer.parse(query, response) != null;
        if (!parsed && !key.tcp() && WireRecord.isTruncated(response)) {
          // Some servers omit even the question.
          receive(server, query, requests.getFirst().response().truncate().finish(code));
        } else if (parsed
            && (code.equals(DnsResponseCode.NOERROR) || code.equals(DnsResponseCode.NXDOMAIN))) {
          if (lastResponder.size() == MAX_REMEMBERED) {
            lastResponder.clear();
          }
          lastResponder.put(key.servers(), server);
          finish(response);
        } else if (++failed == ATTEMPTS_PER_SERVER * servers.size()) {
          finish(null);
        } else {
          attempt(started);
        }
      }
      response.release();
    }

    private void finish(@Nullable ByteBuf response) {
      exchanges.remove(key);
      waiting -= requests.size();
      timers.forEach(timer -> timer.cancel(false));
      for (Channel socket : sockets) {
        var _ = socket.close();
      }
      for (Request request : requests) {
        if (response == null) {
          request.finish(DnsResponseCode.SERVFAIL);
        } else {
          request.reply().accept(request.query().restore(response.copy()));
        }
      }
    }

    private void after(int millis, Runnable task) {
      timers.add(loop.eventLoop().schedule(task, millis, TimeUnit.MILLISECONDS));
    }
  }
}
