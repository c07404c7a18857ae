package io.weft.vxlan.user;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.vxlan.esp.AeadProvider;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

class TuningTest {
  @Test
  void halfOfTheProcessorsGetAQueue() {
    assertThat(IntStream.of(1, 2, 3, 4, 16, 96).map(Tuning.DEFAULT::queuesOn))
        .containsExactly(1, 1, 1, 2, 8, 8);
  }

  @Test
  void aProviderThatIsAskedForIsTakenOrNoneIs() {
    for (AeadProvider provider : AeadProvider.available()) {
      assertThat(CryptoLadder.choose(provider.id()).map(AeadProvider::name))
          .contains(provider.name());
    }
    assertThat(CryptoLadder.choose("rot13")).isEmpty();
  }

  @Test
  void theProviderWithTheBestRoundWinsWhereverItStands() {
    List<AeadProvider> rivals = AeadProvider.available();
    Assumptions.assumeTrue(rivals.size() > 1, "no library with AES-GCM is installed");
    for (int winner = 0; winner < rivals.size(); winner++) {
      // The clock is read before and after each round; the winner's second one ends early.
      long early = 2L * (rivals.size() + winner) + 1;
      PrimitiveIterator.OfLong clock =
          LongStream.iterate(0, n -> n + 1).map(n -> 10 * n - (n == early ? 5 : 0)).iterator();
      assertThat(CryptoLadder.fastest(rivals, clock::nextLong)).isSameAs(rivals.get(winner));
    }
  }

  /** Timings are noisy on a busy host, so a small lead must not displace the preferred cipher. */
  @Test
  void aLowerRungDoesNotWinByALittle() {
    List<AeadProvider> rivals = AeadProvider.available();
    Assumptions.assumeTrue(rivals.size() > 1, "no library with AES-GCM is installed");
    PrimitiveIterator.OfLong clock =
        LongStream.iterate(0, n -> n + 1).map(n -> 10 * n - (n == 3 ? 2 : 0)).iterator();
    assertThat(CryptoLadder.fastest(rivals, clock::nextLong)).isSameAs(rivals.getFirst());
  }
}
