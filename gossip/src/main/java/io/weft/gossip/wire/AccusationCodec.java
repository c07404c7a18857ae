package io.weft.gossip.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.weft.gossip.wire.proto.Accusations;
import java.util.ArrayList;
import java.util.List;

/** Converts a batch of accusations to and from protobuf's packed arrays. */
final class AccusationCodec {
  private AccusationCodec() {}

  /** The bytes that an accusation adds to a batch. */
  static int sizeOf(Accusation accusation) {
    return Long.BYTES
        + CodedOutputStream.computeUInt64SizeNoTag(accusation.generation())
        + CodedOutputStream.computeUInt64SizeNoTag(accusation.incarnation())
        + Accusation.MAX_ACCUSERS * Integer.BYTES;
  }

  static ByteString encode(List<Accusation> batch) {
    Accusations.Builder out = Accusations.newBuilder();
    for (Accusation accusation : batch) {
      out.addSuspects(accusation.suspect())
          .addGenerations(accusation.generation())
          .addIncarnations(accusation.incarnation());
      List<Integer> accusers = accusation.accusers();
      for (int i = 0; i < Accusation.MAX_ACCUSERS; i++) {
        out.addAccusers(accusers.get(Math.min(i, accusers.size() - 1)));
      }
    }
    return out.build().toByteString();
  }

  static List<Accusation> decode(Accusations in) throws FromProto.BadFieldException {
    int count = in.getSuspectsCount();
    if (count > Accusation.MAX_PER_MESSAGE
        || in.getGenerationsCount() != count
        || in.getIncarnationsCount() != count
        || in.getAccusersCount() != count * Accusation.MAX_ACCUSERS) {
      throw new FromProto.BadFieldException();
    }
    List<Accusation> batch = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      long incarnation = FromProto.counter(in.getIncarnations(i));
      if (incarnation > MemberItem.MAX_INCARNATION) {
        throw new FromProto.BadFieldException();
      }
      List<Integer> accusers = new ArrayList<>(Accusation.MAX_ACCUSERS);
      for (int j = 0; j < Accusation.MAX_ACCUSERS; j++) {
        Integer accuser = in.getAccusers(i * Accusation.MAX_ACCUSERS + j);
        if (!accusers.contains(accuser)) {
          accusers.add(accuser);
        }
      }
      long generation = FromProto.counter(in.getGenerations(i));
      batch.add(new Accusation(in.getSuspects(i), generation, incarnation, accusers));
    }
    return batch;
  }
}
