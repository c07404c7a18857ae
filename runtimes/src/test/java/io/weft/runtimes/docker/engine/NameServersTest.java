package io.weft.runtimes.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NameServersTest {
  @Test
  void theEnginesDefaultComesFromItsFlagsAndItsFile(@TempDir Path directory) throws IOException {
    Path config = Files.writeString(directory.resolve("daemon.json"), "{\"dns\": [\"192.0.2.2\"]}");
    Path pid = directory.resolve("docker.pid");
    EngineLocator locator = new EngineLocator(directory.resolve("docker.sock"));
    assertThat(NameServers.ofEngine(locator)).isEmpty();
    Process engine =
        Programs.command(
                "/bin/sh",
                "-c",
                "echo; read line",
                "dockerd",
                "--dns",
                "192.0.2.1",
                "--config-file=" + config)
            .start();
    try {
      assertThat(engine.getInputStream().read()).isPositive();
      Files.writeString(pid, Long.toString(engine.pid()));
      assertThat(NameServers.ofEngine(locator))
          .map(InetAddress::getHostAddress)
          .containsExactly("192.0.2.1", "192.0.2.2");
    } finally {
      engine.destroy();
    }
  }
}
