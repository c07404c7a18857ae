package io.weft.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DaemonTest {
  @TempDir Path directory;

  @Test
  void keepsTheOldLogIfItCannotBeRotated() throws Exception {
    Files.createFile(directory.resolve("agent.log"));
    Files.createDirectories(directory.resolve("agent.log.1/obstacle"));

    assertThat(runToExit(directory)).isEqualTo("started");
  }

  @Test
  void startsWithoutALogIfNoneCanBeCreated() throws Exception {
    Path file = Files.createFile(directory.resolve("file"));

    assertThat(runToExit(file.resolve("data"))).isEqualTo("exit code 7");
  }

  private static String runToExit(Path dataDir) throws Exception {
    HostConfig config = HostConfig.load(null, new TreeMap<>(Map.of("dataDir", dataDir.toString())));
    Daemon daemon = new Daemon(List.of("sh", "-c", "echo started; exit 7"), config);
    daemon.start(config);
    Deadline deadline = Deadline.after(Duration.ofMinutes(1));
    while (daemon.failure().isEmpty()) {
      assertThat(deadline.pause()).as("the process exits").isTrue();
    }
    return daemon.failure().orElseThrow();
  }
}
