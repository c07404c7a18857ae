package io.weft.node.dns.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.util.ReferenceCountUtil;
import io.weft.node.dns.wire.Answer;
import io.weft.node.dns.wire.Query;
import java.net.InetAddress;
import java.util.List;

/** Reads a response of Docker's resolver. */
public final class EngineResponse {
  /**
   * The TTL of Docker's container records. Only the TTL distinguishes Docker's own records from
   * those that it relays.
   */
  private static final int CONTAINER_TTL_SECONDS = 600;

  private EngineResponse() {}

  /** The addresses in the response, if they are containers'. */
  public static List<InetAddress> containerAddresses(Query query, ByteBuf response) {
    Answer answer = isOwn(query, response) ? Answer.parse(query, response) : null;
    return answer == null ? List.of() : answer.addresses();
  }

  /** Whether the response starts with a container's address or reverse name. */
  public static boolean isOwn(Query query, ByteBuf response) {
    DnsRecord first = null;
    try {
      first =
          DnsRecordDecoder.DEFAULT.decodeRecord(response.slice().skipBytes(query.questionEnd()));
      return first != null
          && List.of(DnsRecordType.A, DnsRecordType.AAAA, DnsRecordType.PTR).contains(first.type())
          && first.timeToLive() == CONTAINER_TTL_SECONDS;
    } catch (Exception _) { // Netty's decoder declares Exception.
      return false;
    } finally {
      ReferenceCountUtil.release(first);
    }
  }
}
