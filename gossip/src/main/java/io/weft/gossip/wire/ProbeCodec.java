package io.weft.gossip.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.weft.gossip.wire.proto.Ack;
import io.weft.gossip.wire.proto.Envelope;
import io.weft.gossip.wire.proto.Ping;
import java.io.IOException;

/**
 * Encodes pings and acks directly, in protobuf's format. They are nearly all idle traffic, and the
 * generated builders dominated their cost.
 */
final class ProbeCodec {
  /** Width of the wire type in a tag. */
  private static final int TYPE_BITS = 3;

  /** The protobuf tag of the sequence number, which is the same in pings and acks. */
  private static final int SEQUENCE_TAG =
      Ping.SEQUENCE_FIELD_NUMBER << TYPE_BITS | WireFormat.WIRETYPE_VARINT;

  private static final int TARGET_TAG =
      Ping.TARGET_FIELD_NUMBER << TYPE_BITS | WireFormat.WIRETYPE_FIXED64;
  private static final int COORDINATE_TAG =
      Ack.COORDINATE_FIELD_NUMBER << TYPE_BITS | WireFormat.WIRETYPE_LENGTH_DELIMITED;

  private ProbeCodec() {}

  record PingPart(Body.Ping ping) implements ToProto.Part {
    @Override
    public int field() {
      return Envelope.PING_FIELD_NUMBER;
    }

    @Override
    public int contentBytes() {
      int target =
          ping.target() == 0
              ? 0
              : CodedOutputStream.computeFixed64Size(Ping.TARGET_FIELD_NUMBER, ping.target());
      return sequenceBytes(Ping.SEQUENCE_FIELD_NUMBER, ping.sequence()) + target;
    }

    @Override
    public void writeContent(CodedOutputStream out) throws IOException {
      writeSequence(out, Ping.SEQUENCE_FIELD_NUMBER, ping.sequence());
      if (ping.target() != 0) {
        out.writeFixed64(Ping.TARGET_FIELD_NUMBER, ping.target());
      }
    }
  }

  record AckPart(Body.Ack ack) implements ToProto.Part {
    @Override
    public int field() {
      return Envelope.ACK_FIELD_NUMBER;
    }

    @Override
    public int contentBytes() {
      int coordinate =
          ack.coordinate().isEmpty()
              ? 0
              : CodedOutputStream.computeBytesSize(Ack.COORDINATE_FIELD_NUMBER, ack.coordinate());
      return sequenceBytes(Ack.SEQUENCE_FIELD_NUMBER, ack.sequence()) + coordinate;
    }

    @Override
    public void writeContent(CodedOutputStream out) throws IOException {
      writeSequence(out, Ack.SEQUENCE_FIELD_NUMBER, ack.sequence());
      if (!ack.coordinate().isEmpty()) {
        out.writeBytes(Ack.COORDINATE_FIELD_NUMBER, ack.coordinate());
      }
    }
  }

  /** Protobuf omits zero values. */
  private static int sequenceBytes(int field, long sequence) {
    return sequence == 0 ? 0 : CodedOutputStream.computeUInt64Size(field, sequence);
  }

  private static void writeSequence(CodedOutputStream out, int field, long sequence)
      throws IOException {
    if (sequence != 0) {
      out.writeUInt64(field, sequence);
    }
  }

  /** Reads the ping whose tag was just consumed. */
  static Body.Ping readPing(CodedInputStream in) throws IOException {
    int outer = in.pushLimit(in.readRawVarint32());
    long sequence = 0;
    long target = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case SEQUENCE_TAG -> sequence = in.readUInt64();
        case TARGET_TAG -> target = in.readFixed64();
        default -> skip(in, tag);
      }
    }
    end(in, outer);
    return new Body.Ping(sequence, target);
  }

  /** Reads the ack whose tag was just consumed. */
  static Body.Ack readAck(CodedInputStream in) throws IOException {
    int outer = in.pushLimit(in.readRawVarint32());
    long sequence = 0;
    ByteString coordinate = ByteString.EMPTY;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case SEQUENCE_TAG -> sequence = in.readUInt64();
        case COORDINATE_TAG -> coordinate = in.readBytes();
        default -> skip(in, tag);
      }
    }
    end(in, outer);
    return new Body.Ack(sequence, coordinate);
  }

  /** Skips a field from a newer version. */
  private static void skip(CodedInputStream in, int tag) throws IOException {
    if (!in.skipField(tag)) {
      throw new InvalidProtocolBufferException("unmatched end-group tag");
    }
  }

  private static void end(CodedInputStream in, int outer) throws IOException {
    if (in.getBytesUntilLimit() != 0) {
      throw new InvalidProtocolBufferException("truncated message");
    }
    in.popLimit(outer);
  }
}
