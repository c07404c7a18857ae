package io.weft.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CpuWaitTest {
  @Test
  void onlyWhatWasWaitedSinceCountsAndANewThreadFromItsBeginning(@TempDir Path proc)
      throws IOException {
    List<Path> processes = List.of(proc.resolve("7"), proc.resolve("9"));
    assertThat(CpuWait.of(processes).longestMillisSince(CpuWait.of(processes))).isEmpty();
    waited(proc.resolve("7/task/8"), 50);
    CpuWait before = CpuWait.of(processes);

    waited(proc.resolve("7/task/8"), 52);
    assertThat(CpuWait.of(processes).longestMillisSince(before)).hasValue(2_000);

    waited(proc.resolve("9/task/9"), 3);
    assertThat(CpuWait.of(processes).longestMillisSince(before)).hasValue(3_000);
  }

  private static void waited(Path thread, long seconds) throws IOException {
    Files.createDirectories(thread);
    Files.writeString(thread.resolve("schedstat"), "1 " + seconds + "000000000 25\n");
  }
}
