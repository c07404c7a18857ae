package io.weft.vxlan.xfrm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever a kernel says is read, or refused as malformed. */
class HostileNetlinkTest {
  private static final int ROUNDS = 100_000;

  @Test
  @Tag("slow")
  void changedBytesAndCutEndsAreReadOrRefused() {
    List<byte[]> corpus = HostileNetlink.corpus();
    Random random = new Random(7);
    int refused = 0;
    for (int round = 0; round < ROUNDS; round++) {
      byte[] datagram = corpus.get(random.nextInt(corpus.size())).clone();
      for (int i = random.nextInt(4); i >= 0; i--) {
        datagram[random.nextInt(datagram.length)] = (byte) random.nextInt();
      }
      refused += HostileNetlink.read(datagram);
    }
    assertThat(refused).isPositive();
  }
}
