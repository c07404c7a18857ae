package io.weft.overlay.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScanDetectorTest {
  private final ScanDetector detector = new ScanDetector();

  @Test
  void aScanIsReportedOncePerWindow() {
    for (long now : List.of(0L, ScanDetector.WINDOW.toNanos())) {
      assertThat(
              IntStream.rangeClosed(1, 100)
                  .filter(port -> detector.denied(now, "a", "tcp/" + port)))
          .containsExactly(ScanDetector.TARGETS);
    }
  }

  @Test
  void retriesManyClientsAndRareMistakesAreNoScan() {
    assertThat(IntStream.range(0, 100))
        .noneMatch(_ -> detector.denied(0, "a", "tcp/80"))
        .noneMatch(i -> detector.denied(0, "client" + i, "tcp/" + i))
        .noneMatch(i -> detector.denied(TimeUnit.SECONDS.toNanos(10L * i), "b", "tcp/" + i));
  }
}
