package io.weft.chaos.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.checker.traffic.FlowResult;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** What is made of datagrams that come late, twice, changed or never. */
class LedgerTest {
  private final AtomicLong clock = new AtomicLong();
  private final Ledger ledger = new Ledger("a", "b", "the-mark", clock::get);

  @Test
  void lateIsNotLostAndTwiceOrChangedIsCounted() {
    ByteBuffer late = ledger.next().orElseThrow();
    ByteBuffer changed = ledger.next().orElseThrow();
    clock.set(FlowResult.SLOT_NANOS);
    ledger.arrived(ledger.next().orElseThrow());
    ledger.arrived(late.duplicate());
    ledger.arrived(late.duplicate());
    ledger.arrived(changed.put(20, (byte) 0));
    ledger.streamed(new byte[] {1}, new byte[] {2});

    assertThat(ledger.talk(2 * FlowResult.SLOT_NANOS))
        .isEqualTo(
            new FlowResult(
                "a", "b", 0, List.of(2L, 1L), List.of(1L, 1L), List.of(0L, 1L), 1, 2, List.of()));
    assertThat(StandardCharsets.ISO_8859_1.decode(late).toString()).contains("the-mark");
  }

  @Test
  void whileNothingArrivesOnlyAFewAreSent() {
    for (int i = 0; i < Ledger.MOST_UNDER_WAY; i++) {
      assertThat(ledger.next()).isPresent();
    }
    assertThat(ledger.next()).isEmpty();

    clock.set(FlowResult.SLOT_NANOS);
    ByteBuffer probe = ledger.next().orElseThrow();
    assertThat(ledger.next()).isEmpty();
    ledger.arrived(probe);
    assertThat(ledger.next()).isPresent();
  }
}
