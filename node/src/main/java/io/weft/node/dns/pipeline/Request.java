package io.weft.node.dns.pipeline;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.ResponseWriter;
import io.weft.overlay.dns.ZoneRecord;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A query and the way back to its client.
 *
 * @param aliases the names whose custom CNAME records led to this query
 */
public record Request(Query query, boolean tcp, List<String> aliases, Consumer<ByteBuf> reply) {
  /** The whole CNAME chain, given its last name. */
  public List<String> chainTo(String name) {
    return aliases.isEmpty()
        ? List.of(name)
        : Stream.concat(aliases.stream(), Stream.of(name)).toList();
  }

  public ResponseWriter response() {
    return new ResponseWriter(query, ByteBufAllocator.DEFAULT);
  }

  public Request replyingTo(Consumer<ByteBuf> other) {
    return new Request(query, tcp, aliases, other);
  }

  public void answer(List<ZoneRecord> records) {
    reply.accept(response().answer(records, tcp).finish(DnsResponseCode.NOERROR));
  }

  /** Responds without records. */
  public void finish(DnsResponseCode code) {
    reply.accept(response().finish(code));
  }
}
