package io.weft.node.dns.pipeline;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.node.dns.rules.Permits;
import io.weft.node.dns.upstream.Outcome;
import io.weft.node.dns.upstream.Transport;
import io.weft.node.dns.upstream.Upstream;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.Response;
import io.weft.node.dns.wire.ResponseWriter;
import io.weft.overlay.dns.QueryType;
import io.weft.overlay.dns.ZoneRecord;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Upstream servers and a filter in virtual time, whose delays and faults follow a seed. */
final class VirtualNetwork implements Transport, Permits {
  /** What the container's own namespace answers, and so what it can forge. */
  static final InetAddress FORGED = InetAddress.ofLiteral("203.0.113.66");

  static final InetAddress GENUINE = InetAddress.ofLiteral("198.51.100.10");

  enum Fault {
    NONE,
    SILENT,
    UNREACHABLE,
    NO_SOCKET,
    SERVFAIL,
    REFUSED,
    TRUNCATED,
    HEADER_ONLY,
    GARBLED
  }

  /** One exchange. */
  record Sent(Upstream server, Query query, Fault fault, CompletableFuture<Outcome> outcome) {}

  private record Event(long millis, int order, CompletableFuture<?> owner, Runnable task) {}

  final List<Sent> sent = new ArrayList<>();
  final Set<String> opened = new HashSet<>();
  final Set<String> granted = new HashSet<>();
  final Map<String, List<InetAddress>> claimed = new LinkedHashMap<>();
  final Map<String, String> aliases = new HashMap<>();
  Supplier<Fault> faults;
  boolean recursive = true;
  long millis;
  long lastOutcomeMillis;

  private final Random random;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::millis).thenComparingInt(Event::order));
  private int scheduled;

  VirtualNetwork(long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
    faults = () -> random.nextBoolean() ? Fault.NONE : pick(List.of(Fault.values()));
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Runs until nothing is scheduled. */
  void run() {
    for (Event next = events.poll(); next != null; next = events.poll()) {
      if (!next.owner().isDone()) {
        millis = next.millis();
        next.task().run();
      }
    }
  }

  private void schedule(long delay, CompletableFuture<?> owner, Runnable task) {
    events.add(new Event(millis + delay, scheduled++, owner, task));
  }

  @Override
  public CompletableFuture<Outcome> exchange(
      Upstream server, Query query, boolean tcp, int timeout) {
    Fault fault = faults.get();
    CompletableFuture<Outcome> result = new CompletableFuture<>();
    sent.add(new Sent(server, query, fault, result));
    Consumer<Outcome> complete =
        outcome -> {
          lastOutcomeMillis = millis;
          result.complete(outcome);
        };
    schedule(timeout, result, () -> complete.accept(Outcome.Failure.TIMEOUT));
    int delay = pick(fault == Fault.NONE ? List.of(1, 20, 450) : List.of(1, 700, 2_500));
    switch (fault) {
      case SILENT -> {}
      case NO_SOCKET -> complete.accept(Outcome.Failure.NO_SOCKET);
      case UNREACHABLE ->
          schedule(delay, result, () -> complete.accept(Outcome.Failure.UNREACHABLE));
      default -> {
        Response response = Response.read(query, respond(server, query, fault));
        schedule(delay, result, () -> complete.accept(new Outcome.Responded(response)));
      }
    }
    return result;
  }

  private ByteBuf respond(Upstream server, Query query, Fault fault) {
    String target = aliases.get(query.hostName());
    List<ZoneRecord> records = List.of();
    if (target != null) {
      records = List.of(new ZoneRecord.Cname(target));
    } else if (query.type() == QueryType.A) {
      records = List.of(new ZoneRecord.Address(server.inside() ? FORGED : GENUINE));
    }
    ResponseWriter writer = new ResponseWriter(query).answer(records, false);
    ByteBuf message =
        switch (fault) {
          case SERVFAIL -> Response.empty(query, DnsResponseCode.SERVFAIL).message();
          case REFUSED -> Response.empty(query, DnsResponseCode.REFUSED).message();
          case TRUNCATED, HEADER_ONLY ->
              writer.truncate().finish(DnsResponseCode.NOERROR).message();
          default -> writer.finish(DnsResponseCode.NOERROR).message();
        };
    if (!recursive) {
      message.setByte(3, message.getByte(3) & 0x7f);
    }
    int body = message.readableBytes() - Query.HEADER_BYTES;
    return switch (fault) {
      case HEADER_ONLY -> message.writerIndex(Query.HEADER_BYTES);
      case TRUNCATED, GARBLED -> message.writerIndex(Query.HEADER_BYTES + random.nextInt(body + 1));
      default -> message;
    };
  }

  @Override
  public CompletableFuture<Void> permit(
      List<String> ids, String name, List<InetAddress> ips, int ttl) {
    CompletableFuture<Void> done = observe(ids, name, ips, ttl).newIncompleteFuture();
    switch (faults.get()) {
      case SILENT -> {}
      case REFUSED ->
          schedule(5, done, () -> done.completeExceptionally(new IllegalStateException()));
      default ->
          schedule(
              5,
              done,
              () -> {
                ips.forEach(ip -> opened.add(ip.getHostAddress()));
                done.complete(null);
              });
    }
    return done;
  }

  @Override
  public CompletableFuture<Void> observe(
      List<String> ids, String name, List<InetAddress> ips, int ttl) {
    ips.forEach(ip -> granted.add(name + " " + ip.getHostAddress()));
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> claim(
      List<String> ids, String name, List<InetAddress> ips, int ttl) {
    claimed.put(name, ips);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public Map<String, List<InetAddress>> claims(List<String> ids) {
    return claimed;
  }

  @Override
  public CompletableFuture<Void> after(int delay) {
    CompletableFuture<Void> timer = new CompletableFuture<>();
    schedule(delay, timer, () -> timer.complete(null));
    return timer;
  }

  @Override
  public void execute(Runnable task) {
    schedule(0, new CompletableFuture<>(), task);
  }

  @Override
  public long nanoTime() {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  @Override
  public int nextQueryId() {
    return random.nextInt();
  }

  @Override
  public Transport withOwnQuota() {
    return this;
  }
}
