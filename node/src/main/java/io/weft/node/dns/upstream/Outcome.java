package io.weft.node.dns.upstream;

import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.Response;

/** How an exchange with an upstream server ended. */
public sealed interface Outcome {
  /** The server responded, with any code. */
  record Responded(Response response) implements Outcome {}

  /** There was no response. */
  enum Failure implements Outcome {
    TIMEOUT,
    /** The port is closed, or no route leads to the server. */
    UNREACHABLE,
    /** The query got no socket or lost it to another, so this says nothing about the server. */
    NO_SOCKET
  }

  /** The server's response, or else SERVFAIL. */
  default Response orFailure(Query query) {
    return this instanceof Responded(Response response)
        ? response
        : Response.empty(query, DnsResponseCode.SERVFAIL);
  }
}
