package io.weft.node.dns.pipeline;

import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.node.dns.wire.Response;
import java.util.concurrent.CompletableFuture;

/** The response for a client, and how the metrics count it. */
record Reply(Response response, DnsStats.Result result) {
  /** Passes on a server's response. */
  static Reply relay(Response response) {
    boolean failed = response.is(DnsResponseCode.SERVFAIL);
    return new Reply(response, failed ? DnsStats.Result.SERVFAIL : DnsStats.Result.FORWARDED);
  }

  CompletableFuture<Reply> now() {
    return CompletableFuture.completedFuture(this);
  }
}
