package io.weft.vxlan.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ffi.GsoSender;
import io.weft.vxlan.desired.DesiredForwarding;
import io.weft.vxlan.desired.RelayEntry;
import io.weft.vxlan.desired.TunnelPath;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ForwarderTest {
  private static final int OWN_SPI = 999;

  private final List<SidebandMessage> sent = new ArrayList<>();
  private final List<Integer> delivered = new ArrayList<>();
  private final RelayTable table =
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
}
