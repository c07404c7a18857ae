package io.weft.overlay.input;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BitRateTest {
  @ParameterizedTest
  @CsvSource({
    "10mbit, 10mbit",
    "1Gbit, 1gbit",
    "10M, 10mbit",
    "1.5 Mbit/s, 1500kbit",
    "1Ki, 1024bit",
    "1e6, 1mbit",
    ".5G, 500mbit",
    "1.001k, 1001bit",
    "1000, 1kbit",
    "1P, 1pbit",
    "0, unlimited",
    "Unlimited, unlimited"
  })
  void aRateHasOneCanonicalSpelling(String text, String canonical) {
    assertThat(BitRate.read(text))
        .isEqualTo(BitRate.read(canonical))
        .map(BitRate::text)
        .contains(canonical);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "", "10", "0.1", "999bit", "2P", "1e99P", "-1M", "10mbps", "10MB", "1,5M", "M", "NaN"
      })
  void ambiguousAndOutOfRangeRatesAreInvalid(String text) {
    assertThat(BitRate.read(text)).isEmpty();
  }
}
