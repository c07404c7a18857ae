package io.weft.node.dns.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.overlay.dns.QueryType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A response and the query that it is for. It owns its bytes, and parses them at most once. */
public final class Response {
  private static final int FLAGS_OFFSET = 2;
  private static final int QUESTIONS_OFFSET = 4;
  private static final int CODE_MASK = 0xf;
  private static final Contents MALFORMED = new Contents(List.of(), List.of(), null, null);

  private final Query query;
  private final byte[] message;
  private @Nullable Contents contents;

  private record Contents(
      List<WireRecord> records,
      List<String> chain,
      @Nullable Answer answer,
      @Nullable Referral referral) {}

  Response(Query query, byte[] message) {
    this.query = query;
    this.message = message;
  }

  /** Copies a message. Returns null unless it is a response with the query's ID. */
  public static @Nullable Response read(Query query, ByteBuf in) {
    boolean matches =
        in.readableBytes() >= Query.HEADER_BYTES
            && in.getShort(in.readerIndex()) == query.message().getShort(0)
            && (in.getShort(in.readerIndex() + FLAGS_OFFSET) & Query.FLAG_RESPONSE) != 0;
    return matches ? new Response(query, ByteBufUtil.getBytes(in)) : null;
  }

  /** A response without records. */
  public static Response empty(Query query, DnsResponseCode code) {
    return new ResponseWriter(query).finish(code);
  }

  public Query query() {
    return query;
  }

  public ByteBuf message() {
    return Unpooled.wrappedBuffer(message);
  }

  public DnsResponseCode code() {
    return DnsResponseCode.valueOf(message[FLAGS_OFFSET + 1] & CODE_MASK);
  }

  public boolean is(DnsResponseCode code) {
    return code().equals(code);
  }

  public boolean isTruncated() {
    return hasFlag(ResponseWriter.TRUNCATED);
  }

  public boolean isFromRecursiveServer() {
    return hasFlag(ResponseWriter.RECURSION_AVAILABLE);
  }

  private boolean hasFlag(int flag) {
    return (message().getShort(FLAGS_OFFSET) & flag) != 0;
  }

  /** Null if the response is malformed or has another question. */
  public @Nullable Answer answer() {
    return contents().answer();
  }

  /** Null for any other response. */
  public @Nullable Referral referral() {
    return contents().referral();
  }

  /** The complete records of the answer section. */
  public List<WireRecord> answerRecords() {
    return contents().records().stream()
        .takeWhile(record -> record.section() == WireRecord.Section.ANSWER)
        .toList();
  }

  /** Whether the answer section has a record of the question's type. */
  public boolean hasData() {
    return answerRecords().stream().anyMatch(record -> record.type() == query.typeCode());
  }

  /**
   * The targets of a CNAME chain that the server did not follow to its end; empty for any other
   * response. An SOA record shows that the server looked the last target up (RFC 2308).
   */
  public List<String> unfinishedChain() {
    boolean unfinished =
        is(DnsResponseCode.NOERROR)
            && !isTruncated()
            && query.type() != QueryType.ANY
            && !hasData()
            && contents().records().stream()
                .noneMatch(record -> record.type() == DnsRecordType.SOA.intValue());
    return unfinished ? contents().chain() : List.of();
  }

  /**
   * Turns the response to {@link Query#minimal} into one to the client's own query. Returns null if
   * it is malformed.
   */
  public @Nullable Response restore(Query original, boolean tcp) {
    if (answer() == null) { // Some servers omit even the question when they truncate.
      return !tcp && isTruncated()
          ? new ResponseWriter(original).truncate().finish(DnsResponseCode.NOERROR)
          : null;
    }
    Response restored = new Response(original, message.clone());
    int question = Query.HEADER_BYTES;
    restored
        .message()
        .setShort(0, original.message().getShort(0))
        .setBytes(question, original.message(), question, original.questionEnd() - question);
    restored.contents = contents;
    return restored;
  }

  private Contents contents() {
    if (contents == null) {
      contents = parse();
    }
    return contents;
  }

  private Contents parse() {
    ByteBuf in = message();
    try {
      String name = WireNames.read(in.skipBytes(Query.HEADER_BYTES));
      if (in.getShort(QUESTIONS_OFFSET) != 1
          || !name.equals(query.hostName())
          || in.readInt() != query.typeAndClass()
          || in.readerIndex() != query.questionEnd()) {
        return MALFORMED;
      }
      List<WireRecord> records = WireRecord.readAll(in, isTruncated());
      List<String> chain = Answer.chain(in, name, records);
      boolean mayRefer =
          is(DnsResponseCode.NOERROR)
              && !hasFlag(
                  ResponseWriter.AUTHORITATIVE
                      | ResponseWriter.RECURSION_AVAILABLE
                      | ResponseWriter.TRUNCATED)
              && records.stream()
                  .noneMatch(record -> record.section() == WireRecord.Section.ANSWER);
      return new Contents(
          records,
          chain,
          Answer.read(in, name, chain, records),
          mayRefer ? Referral.read(in, records) : null);
    } catch (IndexOutOfBoundsException _) {
      return MALFORMED;
    }
  }
}
