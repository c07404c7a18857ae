package io.weft.node.dns.pipeline;

import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.Response;
import io.weft.node.dns.wire.ResponseWriter;
import io.weft.overlay.dns.ZoneRecord;
import java.util.List;
import java.util.stream.Stream;

/**
 * A client's query, or the query for a CNAME target that it led to.
 *
 * @param aliases the names whose trusted CNAME records led to this query
 * @param depth how many queries came before this one
 */
record Request(Query query, boolean tcp, List<String> aliases, int depth) {
  /** The whole CNAME chain, given its last name. */
  List<String> chainTo(String name) {
    return Stream.concat(aliases.stream(), Stream.of(name)).toList();
  }

  List<String> chain() {
    return chainTo(query.hostName());
  }

  Reply answer(List<ZoneRecord> records) {
    return new Reply(
        new ResponseWriter(query).answer(records, tcp).finish(DnsResponseCode.NOERROR),
        DnsStats.Result.LOCAL);
  }

  /** Responds without records. */
  Reply finish(DnsResponseCode code, DnsStats.Result result) {
    return new Reply(Response.empty(query, code), result);
  }

  Reply fail() {
    return finish(DnsResponseCode.SERVFAIL, DnsStats.Result.SERVFAIL);
  }
}
