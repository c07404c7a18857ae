package io.weft.runtimes.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineSocketTest {
  /** Less than the minute after which the wait ends by itself. */
  private static final Duration PATIENCE = Duration.ofSeconds(45);

  @TempDir Path directory;

  private Thread await(Path socket) {
    Engine engine = new Engine(socket, directory.resolve("plugin.sock"));
    return Thread.ofPlatform().daemon().start(engine::awaitSocket);
  }

  @Test
  void aStartingEngineEndsTheWait() throws Exception {
    Path socket = directory.resolve("docker.sock");
    Thread waiting = await(socket);
    while (waiting.getState() != Thread.State.TIMED_WAITING) {
      assertThat(waiting.join(Duration.ofMillis(10))).isFalse();
    }
    try (var _ = new FakeEngine(socket)) {
      assertThat(waiting.join(PATIENCE)).isTrue();
      assertThat(await(socket).join(PATIENCE)).isTrue();
    }
  }

  @Test
  void aMissingDirectoryLeavesTheCallerToPoll() throws Exception {
    assertThat(await(directory.resolve("later/docker.sock")).join(PATIENCE)).isTrue();
  }
}
