package io.weft.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GenerationFileTest {
  @Test
  void aGenerationIsSavedEvenIfNoFileCanBeCreated(@TempDir Path directory) throws IOException {
    // The temporary file's name exceeds NAME_MAX. Unlike a full disk, this needs no root.
    Path path = Files.writeString(directory.resolve("g".repeat(255)), "1000\nguard");
    GenerationFile file = new GenerationFile(path);

    assertThatIOException().isThrownBy(() -> file.save(2000));
    assertThat(path).hasContent("2000\nguard");

    assertThatIOException().isThrownBy(() -> file.save(30000));
    assertThat(path).as("a longer number would damage the guard").hasContent("2000\nguard");
  }
}
