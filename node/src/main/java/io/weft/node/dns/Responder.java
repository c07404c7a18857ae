package io.weft.node.dns;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.overlay.dns.Lookup;
import io.weft.overlay.dns.Zone;
import io.weft.overlay.dns.ZoneRecord;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Responds to one namespace's queries from its zone, and forwards the rest. */
final class Responder {
  private final Forwarder forwarder;
  private final DnsStats stats;
  private volatile Supplier<Scope> scope;

  /**
   * What a namespace may resolve.
   *
   * @param upstreams null if names outside the zone do not exist for this namespace
   */
  record Scope(Zone zone, @Nullable List<InetSocketAddress> upstreams) {}

  Responder(Forwarder forwarder, DnsStats stats, Supplier<Scope> scope) {
    this.forwarder = forwarder;
    this.stats = stats;
    this.scope = scope;
  }

  void update(Supplier<Scope> next) {
    scope = next;
  }

  void respond(ByteBuf message, boolean tcp, Consumer<ByteBuf> reply) {
    Query query = Query.parse(message);
    if (query == null) {
      return;
    }
    if (!query.status().equals(DnsResponseCode.NOERROR)) {
      stats.record(DnsStats.Result.INVALID);
      reply.accept(new ResponseWriter(query, message.alloc()).finish(query.status()));
      return;
    }
    Scope current = scope.get();
    Lookup result = current.zone().lookup(query.name(), query.type());
    List<InetSocketAddress> upstreams = current.upstreams();
    if (result instanceof Lookup.Found(List<ZoneRecord> records)) {
      stats.record(DnsStats.Result.LOCAL);
      ResponseWriter response = new ResponseWriter(query, message.alloc());
      reply.accept(response.answer(records, tcp).finish(DnsResponseCode.NOERROR));
    } else if (result == Lookup.Miss.FORWARD && upstreams != null) {
      forwarder.forward(
          query,
          tcp,
          upstreams,
          response -> {
            int code = response.getUnsignedShort(response.readerIndex() + 2) & 0xf;
            boolean failed = code == DnsResponseCode.SERVFAIL.intValue();
            stats.record(failed ? DnsStats.Result.SERVFAIL : DnsStats.Result.FORWARDED);
            reply.accept(response);
          });
    } else {
      stats.record(DnsStats.Result.NXDOMAIN);
      // Not REFUSED for outside names: that would end the client's walk of its search list.
      reply.accept(new ResponseWriter(query, message.alloc()).finish(DnsResponseCode.NXDOMAIN));
    }
  }
}
