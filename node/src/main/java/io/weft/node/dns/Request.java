package io.weft.node.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.overlay.dns.ZoneRecord;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A query and the way back to its client.
 *
 * @param aliases the names whose custom CNAME records led to this query
 */
record Request(Query query, boolean tcp, List<String> aliases, Consumer<ByteBuf> reply) {
  /** The whole CNAME chain, given its last name. */
  List<String> chainTo(String name) {
    return aliases.isEmpty()
        ? List.of(name)
        : Stream.concat(aliases.stream(), Stream.of(name)).toList();
  }

  ResponseWriter response() {
    return new ResponseWriter(query, ByteBufAllocator.DEFAULT);
  }

  Request replyingTo(Consumer<ByteBuf> other) {
    return new Request(query, tcp, aliases, other);
  }

  void answer(List<ZoneRecord> records) {
    reply.accept(response().answer(records, tcp).finish(DnsResponseCode.NOERROR));
  }

  /** Responds without records. */
  void finish(DnsResponseCode code) {
    reply.accept(response().finish(code));
  }
}
