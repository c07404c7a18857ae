package io.weft.overlay.agent.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Spreading the links to a voter must not itself cause a report of a lost quorum. */
final class WatchDelayTest {
  @ParameterizedTest
  @CsvSource({
    "50, 0, false, 1000",
    "1000, 0, false, 9000",
    "1000, 8000, false, 1000",
    "1000, 20000, false, 0",
    "200, 60000, true, 4000",
    "1000, 60000, true, 15000"
  })
  void theDelayEndsBeforeTheSilenceLimitUnlessTheHostWasCutOff(
      int hosts, long ageMillis, boolean cutOff, long spreadMillis) {
    assertThat(WatchDelay.spreadMillis(hosts, ageMillis, cutOff)).isEqualTo(spreadMillis);
  }
}
