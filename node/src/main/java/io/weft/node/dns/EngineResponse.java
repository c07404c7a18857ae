package io.weft.node.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.util.Optional;

/** Reads a response of Docker's resolver. */
final class EngineResponse {
  /** Only the TTL distinguishes Docker's own records from those that it relays. */
  private static final int CONTAINER_TTL_SECONDS = 600;

  private EngineResponse() {}

  /** The first address in the response, if it is a container's. */
  static Optional<InetAddress> containerAddress(Query query, ByteBuf response) {
    DnsRecord first = null;
    try {
      first =
          DnsRecordDecoder.DEFAULT.decodeRecord(response.slice().skipBytes(query.questionEnd()));
      return first instanceof DnsRawRecord raw
              && (raw.type().equals(DnsRecordType.A) || raw.type().equals(DnsRecordType.AAAA))
              && raw.timeToLive() == CONTAINER_TTL_SECONDS
          ? Optional.of(InetAddress.getByAddress(ByteBufUtil.getBytes(raw.content())))
          : Optional.empty();
    } catch (Exception _) { // Netty's decoder declares Exception.
      return Optional.empty();
    } finally {
      ReferenceCountUtil.release(first);
    }
  }
}
