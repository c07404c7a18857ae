package io.weft.vxlan.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ffi.GsoSender;
import io.weft.vxlan.desired.DesiredForwarding;
import io.weft.vxlan.desired.RelayEntry;
import io.weft.vxlan.desired.TunnelPath;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ForwarderTest {
  private static final int OWN_SPI = 999;

  private final List<SidebandMessage> sent = new ArrayList<>();
  private final List<Integer> delivered = new ArrayList<>();
  private RelayTable table =
      new RelayTable(
          new DesiredForwarding(
              true, false, List.of(entry(300, "b"), entry(301, "c"), entry(OWN_SPI, "b"))),
          spi -> spi == OWN_SPI);
  private final Injector injector =
      new Injector(
          new Forwarder(new GsoSender(-1, true), () -> table, sent::add, new LongAdder()),
          (in, at, _) -> delivered.add(in.u32(at)));

  private static RelayEntry entry(int spi, String to) {
    return new RelayEntry(new TunnelPath.Link("a"), spi, new TunnelPath.Link(to));
  }

  private static SidebandMessage frames(String node, int... spis) {
    ByteBuffer batch = ByteBuffer.allocate(2 + 40 * spis.length).putChar((char) 40);
    IntStream.of(spis).forEach(spi -> batch.putInt(spi).put(new byte[36]));
    return new SidebandMessage.Frames(node, batch.array());
  }

  @Test
  void aMixedBatchIsSplitByNextHopAndOwnPacketsAreNeverRelayed() {
    injector.inject(frames("a", 300, 300, OWN_SPI, 300, 301));

    assertThat(sent)
        .usingRecursiveComparison()
        .isEqualTo(List.of(frames("b", 300, 300), frames("b", 300), frames("c", 301)));
    assertThat(delivered).containsExactly(OWN_SPI);
  }

  @Test
  void onlyThePreviousHopIsRelayed() {
    injector.inject(frames("b", 300));

    assertThat(sent).isEmpty();
  }

  @Test
  void entriesShareTheirLimitAcrossPlans() {
    var limit = Optional.of(new RelayEntry.Limit("a", 1));
    var from = new TunnelPath.Link("a");
    var to = new TunnelPath.Link("b");
    var plan =
        new DesiredForwarding(
            true,
            false,
            List.of(
                new RelayEntry(from, 300, to, limit),
                new RelayEntry(from, 301, to, limit),
                entry(302, "c")));
    int[] burst = IntStream.generate(() -> 300).limit(30).toArray(); // 20 minutes' worth
    table = table.next(plan, _ -> false);
    injector.inject(frames("a", burst));
    table = table.next(plan, _ -> false);
    injector.inject(frames("a", 300, 301, 302));

    assertThat(sent)
        .usingRecursiveComparison()
        .isEqualTo(List.of(frames("b", burst), frames("c", 302)));
  }

  @Test
  void aPolicerPassesItsRateAndOneBurst() {
    Policer policer = new Policer(100_000);
    assertThat(
            IntStream.range(0, 10_000)
                .filter(millis -> policer.admits(millis * 1_000_000L, 1_000))
                .count())
        .isEqualTo(1_025);
  }
}
