package io.weft.node.dns.wire;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * A resource record's place in a message that starts at index 0.
 *
 * @param type 0 if the class is not IN, or the owner is no host name
 * @param start the offset of its data
 */
public record WireRecord(
    Section section, String owner, int type, int ttlSeconds, int start, int end) {
  enum Section {
    ANSWER(6),
    AUTHORITY(8),
    ADDITIONAL(10);

    private final int countOffset;

    Section(int countOffset) {
      this.countOffset = countOffset;
    }
  }

  /**
   * Reads the records that follow the question, up to the first incomplete one.
   *
   * @throws IndexOutOfBoundsException if that is an answer, and the message is not marked truncated
   */
  static List<WireRecord> readAll(ByteBuf afterQuestion, boolean truncated) {
    ByteBuf in = afterQuestion.duplicate();
    List<WireRecord> records = new ArrayList<>();
    try {
      for (Section section : Section.values()) {
        for (int left = in.getUnsignedShort(section.countOffset); left > 0; left--) {
          records.add(read(section, in));
        }
      }
    } catch (IndexOutOfBoundsException e) {
      if (!truncated && records.size() < in.getUnsignedShort(Section.ANSWER.countOffset)) {
        throw e;
      }
    }
    return records;
  }

  private static WireRecord read(Section section, ByteBuf in) {
    String owner = WireNames.read(in);
    int type = in.readUnsignedShort();
    boolean usable =
        in.readUnsignedShort() == DnsRecord.CLASS_IN && owner.indexOf(WireNames.INVALID) < 0;
    int ttl = in.readInt();
    int length = in.readUnsignedShort();
    int start = in.readerIndex();
    return new WireRecord(
        section, owner, usable ? type : 0, ttl, start, in.skipBytes(length).readerIndex());
  }

  /** The record's data, positioned so that compressed names can be read. */
  ByteBuf data(ByteBuf message) {
    return message.duplicate().setIndex(start, end);
  }
}
