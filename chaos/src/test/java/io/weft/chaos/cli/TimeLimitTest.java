package io.weft.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class TimeLimitTest {
  private static int rounds(String... line) {
    return CommandLine.populateCommand(new ChaosRunCommand(), line).plan().rounds();
  }

  @Test
  void aloneItLetsAsManyRoundsBeginAsFit() {
    assertThat(rounds("--time-limit", "20m")).isEqualTo(1_000_000);
    assertThat(rounds("--time-limit", "20m", "--rounds", "3")).isEqualTo(3);
    assertThat(rounds()).isEqualTo(10);
  }

  @Test
  void itCountsFromTheStartOfTheCommand() {
    long beforeNanos = System.nanoTime();
    TimeLimitOption limit = new TimeLimitOption();
    long afterNanos = System.nanoTime();

    assertThat(CommandLine.populateCommand(limit, "--time-limit", "20m").untilNanos())
        .isBetween(
            beforeNanos + Duration.ofMinutes(20).toNanos(),
            afterNanos + Duration.ofMinutes(20).toNanos());
  }
}
