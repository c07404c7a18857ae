package io.weft.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One packet of VXLAN in clear fails a chaos run, so nothing else may look like one. */
class WireCountTest {
  @ParameterizedTest
  @CsvSource({"0x4000, vxlan-in-clear", "0x2000, vxlan-in-clear", "0x00a0, other"})
  void onlyAFirstFragmentHasPorts(int flagsAndOffset, String kind) {
    ByteBuffer frame = ByteBuffer.allocate(60);
    frame.putShort(12, (short) 0x0800).put(14, (byte) 0x45).putShort(20, (short) flagsAndOffset);
    frame.put(23, (byte) 17).putShort(36, (short) 7943);

    assertThat(WireCount.kind(frame.array())).isEqualTo(kind);
  }
}
