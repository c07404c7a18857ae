package io.weft.node.dns.upstream;

import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.Response;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Queries servers one after another, as libc does. */
public final class Failover {
  private static final int NEXT_SERVER_MILLIS = 2_000;

  /** The timeout for the last server. Docker's resolver needs time for its own failover. */
  private static final int LAST_SERVER_MILLIS = 10_000;

  private Failover() {}

  /**
   * Returns the first response other than SERVFAIL, REFUSED or a referral, or else the last
   * outcome.
   */
  public static CompletableFuture<Outcome> query(
      Transport transport, List<Upstream> servers, Query query, boolean tcp) {
    if (servers.isEmpty()) {
      return CompletableFuture.completedFuture(Outcome.Failure.UNREACHABLE);
    }
    if (servers.size() == 1) {
      return transport.exchange(servers.getFirst(), query, tcp, LAST_SERVER_MILLIS);
    }
    return transport
        .exchange(servers.getFirst(), query, tcp, NEXT_SERVER_MILLIS)
        .thenCompose(outcome ->
            isFinal(outcome)
                ? CompletableFuture.completedFuture(outcome)
                : query(transport, servers.subList(1, servers.size()), query, tcp));
  }

  private static boolean isFinal(Outcome outcome) {
    return outcome instanceof Outcome.Responded(Response response)
        && !response.is(DnsResponseCode.SERVFAIL)
        && !response.is(DnsResponseCode.REFUSED)
        && response.referral() == null;
  }
}
