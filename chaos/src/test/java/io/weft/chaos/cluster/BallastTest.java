package io.weft.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BallastTest {
  @TempDir Path disk;

  @Test
  void aWriteThatFindsNoSpaceShowsAFullDisk() throws IOException {
    Path file = Files.createSymbolicLink(disk.resolve("ballast"), Path.of("/dev/full"));

    assertThat(new Ballast(disk).leavesNoRoom()).isTrue();
    Files.delete(file); // JUnit warns of a link that leads out of its folder
  }

  @Test
  void aWriteThatFailsOtherwiseShowsNone() throws IOException {
    Files.createDirectory(disk.resolve("ballast"));

    assertThatThrownBy(() -> new Ballast(disk).leavesNoRoom())
        .isInstanceOf(ClusterException.class)
        .hasMessageContaining("for a reason other than a full disk");
  }
}
