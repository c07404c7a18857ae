package io.weft.node.dns.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.EncoderException;
import io.netty.handler.codec.dns.DefaultDnsRecordEncoder;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.overlay.dns.ZoneRecord;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Encodes one response. It adds name compression and truncation, which Netty's message encoders
 * lack. Negative responses carry no SOA record, so that clients do not cache them (RFC 2308).
 */
public final class ResponseWriter extends DefaultDnsRecordEncoder {
  public static final int MAX_TCP_BYTES = 65_535;

  public static final int TTL_SECONDS = 5;
  private static final int FLAGS_OFFSET = 2;
  static final int AUTHORITATIVE = 0x0400;
  static final int TRUNCATED = 0x0200;
  static final int RECURSION_DESIRED = 0x0100;
  static final int RECURSION_AVAILABLE = 0x0080;
  static final int CHECKING_DISABLED = 0x0010;
  static final int DNSSEC_OK = 0x8000;
  private static final int OPT_BYTES = 11;
  private static final int TYPE_TO_DATA = 10;
  private static final int MAX_STRING_BYTES = 255;
  private static final int POINTER = 0xc000;
  private static final int MAX_POINTER_OFFSET = 0x3fff;

  /** From the start of an SRV record to its target. */
  private static final int SRV_TARGET_OFFSET = 18;

  private final Query query;
  private final ByteBuf out;
  private int flags;
  private int answers;
  private int additionals;

  public ResponseWriter(Query query) {
    this.query = query;
    // Copying the question preserves its letter case, which some clients verify.
    out = Unpooled.buffer().writeBytes(query.message(), query.questionEnd());
    int echoed = Query.OPCODE_MASK | RECURSION_DESIRED | CHECKING_DISABLED;
    flags =
        (out.getUnsignedShort(FLAGS_OFFSET) & echoed) | Query.FLAG_RESPONSE | RECURSION_AVAILABLE;
  }

  /** Adds as many of the records as fit. */
  public ResponseWriter answer(List<ZoneRecord> records, boolean tcp) {
    int limit = limit(tcp);
    Map<InetAddress, Integer> glue = new LinkedHashMap<>();
    for (ZoneRecord record : arrange(records)) {
      int target = out.writerIndex() + SRV_TARGET_OFFSET;
      if (!append(Query.HEADER_BYTES, record, limit)) {
        flags |= tcp ? 0 : TRUNCATED;
        return this;
      }
      answers++;
      if (record instanceof ZoneRecord.Srv srv && target <= MAX_POINTER_OFFSET) {
        srv.addresses().forEach(address -> glue.putIfAbsent(address, target));
      }
    }
    glue.forEach((address, owner) -> {
      if (append(owner, new ZoneRecord.Address(address), limit)) {
        additionals++;
      }
    });
    return this;
  }

  private int limit(boolean tcp) {
    int size = tcp ? MAX_TCP_BYTES : Math.min(query.udpPayloadSize(), Query.MAX_BYTES);
    return size - (query.edns() ? OPT_BYTES : 0);
  }

  /** Completes the message with a chain of CNAME records, and the answers for its last target. */
  public Response finishAlias(List<String> chain, Response response, boolean tcp) {
    int owner = Query.HEADER_BYTES;
    for (String name : chain) {
      int data = out.writerIndex() + Short.BYTES + TYPE_TO_DATA;
      if (!append(owner, new ZoneRecord.Cname(name), limit(tcp))) {
        return truncate().finish(DnsResponseCode.NOERROR);
      }
      answers++;
      owner = data;
    }
    flags |= response.isTruncated() ? TRUNCATED : 0;
    if (response.answer() == null) {
      return finish(response.isTruncated() ? DnsResponseCode.NOERROR : DnsResponseCode.SERVFAIL);
    }
    ByteBuf in = response.message();
    Query target = response.query();
    int shift = out.writerIndex() - target.questionEnd();
    for (WireRecord record : response.answerRecords()) {
      int start = out.writerIndex();
      if (record.end() + shift > Math.min(limit(tcp), MAX_POINTER_OFFSET)) {
        flags |= tcp ? 0 : TRUNCATED;
        break;
      }
      out.writeBytes(in, start - shift, record.end() + shift - start);
      relocate(start, target, shift);
      int data = record.start() + shift;
      switch (DnsRecordType.valueOf(out.getUnsignedShort(data - TYPE_TO_DATA)).name()) {
        case "CNAME", "DNAME", "NS", "PTR" -> relocate(data, target, shift);
        case "MX" -> relocate(data + Short.BYTES, target, shift);
        case "SRV" -> relocate(data + 3 * Short.BYTES, target, shift);
        case "SOA" -> relocate(relocate(data, target, shift), target, shift);
        default -> {} // newer types have no compressed names (RFC 3597, section 4)
      }
      answers++;
    }
    return finish(response.code());
  }

  /** Corrects the compression pointer of a name that has moved, and returns the name's end. */
  private int relocate(int name, Query target, int shift) {
    int at = name;
    while (at < out.writerIndex() && out.getByte(at) > 0) {
      at += out.getByte(at) + 1;
    }
    if (at + 1 >= out.writerIndex() || out.getByte(at) == 0) {
      return at + 1;
    }
    int offset = out.getShort(at) & MAX_POINTER_OFFSET;
    // The CNAME's data replaces the target's question, but has no type and class after it.
    int moved = offset + shift + (offset < target.questionEnd() ? Integer.BYTES : 0);
    out.setShort(at, POINTER | moved);
    return at + Short.BYTES;
  }

  /**
   * Shuffles replicas to spread the load. Of an address's names, the first is the preferred one.
   */
  private List<ZoneRecord> arrange(List<ZoneRecord> records) {
    List<ZoneRecord> arranged = new ArrayList<>(records);
    if (records.size() < 2 || !(records.getFirst() instanceof ZoneRecord.Ptr)) {
      Collections.shuffle(arranged, ThreadLocalRandom.current());
    } else if (!query.edns()) {
      // glibc's getnameinfo returns the first record. musl's returns the last, and never uses EDNS.
      arranged.add(records.getFirst());
    }
    return arranged;
  }

  /** Makes the client retry over TCP. */
  public ResponseWriter truncate() {
    flags |= TRUNCATED;
    return this;
  }

  public Response finish(DnsResponseCode code) {
    if (code.equals(DnsResponseCode.NOERROR) || code.equals(DnsResponseCode.NXDOMAIN)) {
      flags |= AUTHORITATIVE;
    }
    if (query.edns()) {
      out.writeByte(0).writeShort(DnsRecordType.OPT.intValue()).writeShort(Query.MAX_BYTES);
      out.writeByte(code.intValue() >> 4).writeByte(0);
      out.writeShort(query.ednsFlags() & DNSSEC_OK).writeShort(0);
      additionals++;
    }
    int end = out.writerIndex();
    int questions = query.questionEnd() > Query.HEADER_BYTES ? 1 : 0;
    out.writerIndex(FLAGS_OFFSET).writeShort(flags | (code.intValue() & 0xf));
    out.writeShort(questions).writeShort(answers).writeShort(0).writeShort(additionals);
    return new Response(query, ByteBufUtil.getBytes(out.writerIndex(end)));
  }

  private boolean append(int ownerOffset, ZoneRecord record, int limit) {
    int start = out.writerIndex();
    out.writeShort(POINTER | ownerOffset).writeShort(0);
    out.writeShort(DnsRecord.CLASS_IN).writeInt(TTL_SECONDS).writeShort(0);
    int data = out.writerIndex();
    DnsRecordType type = writeData(record);
    out.setShort(start + 2, type.intValue()).setShort(data - 2, out.writerIndex() - data);
    if (out.writerIndex() > limit) {
      out.writerIndex(start);
      return false;
    }
    return true;
  }

  private DnsRecordType writeData(ZoneRecord record) {
    return switch (record) {
      case ZoneRecord.Address(InetAddress address) -> {
        out.writeBytes(address.getAddress());
        yield address instanceof Inet4Address ? DnsRecordType.A : DnsRecordType.AAAA;
      }
      case ZoneRecord.Ptr(String target) -> {
        writeName(target);
        yield DnsRecordType.PTR;
      }
      case ZoneRecord.Cname(String target) -> {
        writeName(target);
        yield DnsRecordType.CNAME;
      }
      case ZoneRecord.Txt(String text) -> {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i == 0 || i < bytes.length; i += MAX_STRING_BYTES) {
          int length = Math.min(MAX_STRING_BYTES, bytes.length - i);
          out.writeByte(length).writeBytes(bytes, i, length);
        }
        yield DnsRecordType.TXT;
      }
      case ZoneRecord.Raw raw -> {
        out.writeBytes(raw.data().asReadOnlyByteBuffer());
        yield DnsRecordType.valueOf(raw.code());
      }
      case ZoneRecord.Srv srv -> {
        out.writeShort(srv.priority()).writeShort(srv.weight()).writeShort(srv.port());
        writeName(srv.target());
        yield DnsRecordType.SRV;
      }
    };
  }

  private void writeName(String name) {
    try {
      encodeName(name, out);
    } catch (Exception e) {
      throw new EncoderException(e);
    }
  }
}
