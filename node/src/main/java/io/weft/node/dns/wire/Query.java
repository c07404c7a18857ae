package io.weft.node.dns.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.util.ReferenceCountUtil;
import io.weft.overlay.dns.QueryType;
import org.jspecify.annotations.Nullable;

/** A parsed query. It keeps the original message. */
public final class Query {
  public static final int HEADER_BYTES = 12;

  /** The limit on queries, and on UDP responses from the zone; loopback does not fragment. */
  public static final int MAX_BYTES = 4096;

  public static final int FLAG_RESPONSE = 0x8000;
  static final int OPCODE_MASK = 0x7800;

  private static final int CLASSIC_UDP_BYTES = 512;
  private static final int MAX_NAME_BYTES = 255;
  private static final int UNFRAGMENTED_UDP_BYTES = 1232;
  private static final int OPTION_COOKIE = 10;
  private static final int OPTION_TCP_KEEPALIVE = 11;

  /** From the start of an OPT record to the length of its options. */
  private static final int OPT_LENGTH_OFFSET = 9;

  private final byte[] message;
  private final DnsResponseCode status;
  private String name = "";
  private String hostName = "";
  private QueryType type = QueryType.OTHER;
  private int questionEnd = HEADER_BYTES;
  private int udpPayloadSize = CLASSIC_UDP_BYTES;
  private boolean edns;
  private int ednsFlags;
  private byte[] forwarded;

  private Query(byte[] message) {
    this.message = message;
    this.forwarded = message;
    this.status = decode(Unpooled.wrappedBuffer(message));
  }

  /**
   * Parses a query. Returns null for a message that must get no response: a runt, or itself a
   * response.
   */
  public static @Nullable Query parse(ByteBuf in) {
    if (in.readableBytes() < HEADER_BYTES
        || (in.getUnsignedShort(in.readerIndex() + 2) & FLAG_RESPONSE) != 0) {
      return null;
    }
    return new Query(ByteBufUtil.getBytes(in));
  }

  /** A query without a question, which a server rejects by itself and never forwards. */
  public static Query empty(int id) {
    return new Query(Unpooled.wrappedBuffer(new byte[HEADER_BYTES]).setShort(0, id).array());
  }

  private DnsResponseCode decode(ByteBuf in) {
    int flags = in.skipBytes(2).readUnsignedShort();
    int questions = in.readUnsignedShort();
    int records = in.readUnsignedShort() + in.readUnsignedShort() + in.readUnsignedShort();
    if ((flags & OPCODE_MASK) != 0) {
      return DnsResponseCode.NOTIMP;
    }
    if (questions != 1) {
      return DnsResponseCode.FORMERR;
    }
    try {
      decodeQuestion(in);
      return records == 0 ? DnsResponseCode.NOERROR : decodeEdns(in, records == 1);
    } catch (Exception e) { // Netty's decoder declares Exception.
      return DnsResponseCode.FORMERR;
    }
  }

  private void decodeQuestion(ByteBuf in) {
    // The slice bounds the work that a loop of compression pointers can cause.
    ByteBuf labels = in.slice(HEADER_BYTES, Math.min(in.readableBytes(), MAX_NAME_BYTES));
    name = DefaultDnsRecordDecoder.decodeName(labels);
    if (in.skipBytes(labels.readerIndex() - 1).readByte() != 0) {
      throw new CorruptedFrameException("unterminated name");
    }
    hostName = WireNames.read(in.duplicate().readerIndex(HEADER_BYTES));
    int requested = in.readUnsignedShort();
    int dnsClass = in.readUnsignedShort();
    if (dnsClass == DnsRecord.CLASS_IN || dnsClass == DnsRecord.CLASS_ANY) {
      type = QueryType.of(requested);
    }
    questionEnd = in.readerIndex();
  }

  /**
   * Decodes the OPT record, which comes first in an ordinary query. Other records, such as TSIG,
   * are left to the upstream server.
   */
  private DnsResponseCode decodeEdns(ByteBuf in, boolean onlyRecord) throws Exception {
    // The root name, then the type.
    if (in.getUnsignedMedium(in.readerIndex()) != DnsRecordType.OPT.intValue()) {
      return DnsResponseCode.NOERROR;
    }
    DnsRecord opt = DnsRecordDecoder.DEFAULT.decodeRecord(in);
    if (opt == null) {
      return DnsResponseCode.FORMERR;
    }
    edns = true;
    ednsFlags = (int) opt.timeToLive();
    udpPayloadSize = Math.max(CLASSIC_UDP_BYTES, opt.dnsClass());
    ReferenceCountUtil.release(opt);
    if (onlyRecord) { // a further record may be a signature, which covers the options
      forwarded = withoutHopOptions();
    }
    int version = (ednsFlags >> 16) & 0xff;
    return version == 0 ? DnsResponseCode.NOERROR : DnsResponseCode.BADVERS_OR_BADSIG;
  }

  private byte[] withoutHopOptions() {
    int lengthOffset = questionEnd + OPT_LENGTH_OFFSET;
    int start = lengthOffset + Short.BYTES;
    ByteBuf options = message().slice(start, message().getUnsignedShort(lengthOffset));
    ByteBuf out = Unpooled.buffer(message.length).writeBytes(message, 0, start);
    while (options.isReadable()) {
      int code = options.readUnsignedShort();
      ByteBuf value = options.readSlice(options.readUnsignedShort());
      if (code != OPTION_COOKIE && code != OPTION_TCP_KEEPALIVE) {
        out.writeShort(code).writeShort(value.readableBytes()).writeBytes(value);
      }
    }
    return ByteBufUtil.getBytes(out.setShort(lengthOffset, out.writerIndex() - start));
  }

  /**
   * The message for an upstream server, without the EDNS options that apply to a single hop. The
   * client would take that server's cookie or idle timeout for this resolver's, and after one
   * cookie c-ares discards every response that has none (RFC 7873, section 5.3).
   */
  public ByteBuf forwarded() {
    return Unpooled.wrappedBuffer(forwarded);
  }

  public ByteBuf message() {
    return Unpooled.wrappedBuffer(message);
  }

  /** NOERROR, or the code to reject the query with. */
  public DnsResponseCode status() {
    return status;
  }

  public String name() {
    return name;
  }

  /** The name as {@link WireNames} reads it. */
  public String hostName() {
    return hostName;
  }

  public int typeAndClass() {
    return message().getInt(questionEnd - Integer.BYTES);
  }

  /** Whether the question is uncompressed and of class IN. */
  public boolean isOrdinary() {
    int end = HEADER_BYTES;
    while (message[end] > 0) {
      end += message[end] + 1;
    }
    return message[end] == 0 && (short) typeAndClass() == DnsRecord.CLASS_IN;
  }

  /**
   * An ordinary question without what else could carry data: ID, letter case, options and records.
   */
  public Query minimal(int id) {
    ByteBuf out = Unpooled.buffer();
    int flags = message().getShort(2) & ResponseWriter.CHECKING_DISABLED;
    out.writeShort(id).writeShort(flags | ResponseWriter.RECURSION_DESIRED);
    out.writeShort(1).writeInt(0).writeShort(edns ? 1 : 0);
    for (int i = HEADER_BYTES; i < questionEnd - Integer.BYTES; i++) {
      out.writeByte(Character.toLowerCase(message[i])); // label lengths are below 'A'
    }
    out.writeInt(typeAndClass());
    if (edns) {
      out.writeByte(0).writeShort(DnsRecordType.OPT.intValue());
      out.writeShort(
          udpPayloadSize < UNFRAGMENTED_UDP_BYTES ? CLASSIC_UDP_BYTES : UNFRAGMENTED_UDP_BYTES);
      out.writeInt(ednsFlags & ResponseWriter.DNSSEC_OK).writeShort(0);
    }
    return new Query(ByteBufUtil.getBytes(out));
  }

  /** The {@link #minimal} query for another name. */
  public Query renamed(String target, int id) {
    ByteBuf minimal = minimal(id).message();
    ByteBuf out = Unpooled.buffer().writeBytes(minimal, HEADER_BYTES);
    for (String label : (target + ".").split("\\.", -1)) {
      ByteBufUtil.writeAscii(out.writeByte(label.length()), label);
    }
    out.writeBytes(minimal.readerIndex(questionEnd - Integer.BYTES));
    return new Query(ByteBufUtil.getBytes(out));
  }

  /** An ordinary query, as a client with EDNS would send it. */
  public static Query of(String name, int typeCode, int id) {
    ByteBuf root = Unpooled.buffer().writeShort(0).writeShort(0).writeShort(1).writeInt(0);
    root.writeShort(1).writeByte(0).writeShort(typeCode).writeShort(DnsRecord.CLASS_IN);
    root.writeByte(0).writeShort(DnsRecordType.OPT.intValue()).writeShort(UNFRAGMENTED_UDP_BYTES);
    return new Query(ByteBufUtil.getBytes(root.writeInt(0).writeShort(0))).renamed(name, id);
  }

  public int typeCode() {
    return typeAndClass() >>> Short.SIZE;
  }

  public QueryType type() {
    return type;
  }

  /** The offset after the question, or after the header if the question is malformed. */
  public int questionEnd() {
    return questionEnd;
  }

  public int udpPayloadSize() {
    return udpPayloadSize;
  }

  boolean edns() {
    return edns;
  }

  int ednsFlags() {
    return ednsFlags;
  }
}
