package io.weft.runtimes.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.registry.WorkloadIdentity.FileOwner;
import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemappedEngineTest {
  @Test
  void aBootingEnginesFilesAreUnderItsCurrentMapping(@TempDir Path root) throws IOException {
    Path stored = Files.createDirectories(root.resolve("200000.300000/containers/c"));
    Path earlier = Files.createDirectory(root.resolve("900000.900000"));
    Files.setLastModifiedTime(earlier, FileTime.fromMillis(0));
    Path config = Files.writeString(root.resolve("daemon.json"), "{\"userns-remap\": \"default\"}");
    Engine engine = new Engine(Files.createFile(root.resolve("docker.sock")), root.resolve("p"));
    Process dockerd =
        Programs.command(
                "/bin/sh",
                "-c",
                "echo; read line",
                "dockerd",
                "--data-root=" + root,
                "--config-file=" + config)
            .start();
    try {
      assertThat(dockerd.getInputStream().read()).isPositive();
      Files.writeString(root.resolve("docker.pid"), Long.toString(dockerd.pid()));
      assertThat(Files.isSameFile(engine.directory("c"), stored)).isTrue();
      assertThat(engine.remappedRoot()).contains(new FileOwner(200_000, 300_000));

      Files.writeString(config, "{\"userns-remap\": \"\"}");
      assertThat(engine.remappedRoot()).isEmpty();
    } finally {
      dockerd.destroy();
    }
  }
}
