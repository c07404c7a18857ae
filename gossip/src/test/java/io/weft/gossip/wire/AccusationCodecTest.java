package io.weft.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.weft.gossip.wire.proto.Accusations;
import io.weft.gossip.wire.proto.News;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class AccusationCodecTest {
  private final GossipCodec codec = new GossipCodec();

  private static Envelope news(List<Accusation> batch) {
    return new Envelope(null, new Body.News(), List.of(), List.of(), List.of(), batch);
  }

  @Test
  void aBatchSurvivesEncodingWithinItsEstimatedSize() {
    var largest = new Accusation(-1, 1L << 60, MemberItem.MAX_INCARNATION, List.of(-1, 0, 1));
    for (List<Accusation> batch :
        List.of(
            List.of(new Accusation(0, 0, 0, List.of(0)), new Accusation(1, 2, 3, List.of(5, 4))),
            Collections.nCopies(Accusation.MAX_PER_MESSAGE, largest))) {
      byte[] bytes = codec.encode(news(batch));
      assertThat(codec.decode(bytes)).isEqualTo(new Decoded.Message(news(batch)));
      assertThat(bytes.length - codec.sizeOf(null, new Body.News()))
          .isLessThanOrEqualTo(
              GossipCodec.BATCH_BYTES + batch.stream().mapToInt(GossipCodec::sizeOf).sum());
    }
  }

  private static Accusations.Builder valid(int suspects) {
    return Accusations.newBuilder()
        .addAllSuspects(Collections.nCopies(suspects, 1L))
        .addAllGenerations(Collections.nCopies(suspects, 1L))
        .addAllIncarnations(Collections.nCopies(suspects, 1L))
        .addAllAccusers(Collections.nCopies(suspects * Accusation.MAX_ACCUSERS, 1));
  }

  private Decoded decode(Accusations.Builder batch) {
    ByteString header =
        ByteString.copyFrom(codec.encode(news(List.of())), 0, GossipCodec.HEADER_BYTES);
    var envelope =
        io.weft.gossip.wire.proto.Envelope.newBuilder()
            .setNews(News.getDefaultInstance())
            .setAccusations(batch);
    return codec.decode(header.concat(envelope.build().toByteString()).toByteArray());
  }

  @Test
  void unevenArraysAndValuesBeyondTheLimitsAreBadFields() {
    assertThat(decode(valid(1))).isInstanceOf(Decoded.Message.class);
    assertThat(
            List.of(
                valid(1).addSuspects(2),
                valid(1).clearGenerations(),
                valid(1).clearIncarnations(),
                valid(1).addAccusers(2),
                valid(1).setGenerations(0, -1),
                valid(1).setIncarnations(0, MemberItem.MAX_INCARNATION + 1),
                valid(Accusation.MAX_PER_MESSAGE + 1)))
        .map(this::decode)
        .containsOnly(new Decoded.Malformed(Decoded.Cause.BAD_FIELD));
  }
}
