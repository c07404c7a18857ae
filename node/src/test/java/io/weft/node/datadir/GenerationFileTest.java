package io.weft.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.weft.overlay.agent.control.Generations;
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

  @Test
  void startsThatCannotWriteRiseWhateverTheClockSays(@TempDir Path directory) throws IOException {
    Path writable = directory.resolve("generation");
    new GenerationFile(writable).save(1_000);
    // Under this name the file cannot be replaced, and the next number is too long to overwrite it.
    Path full = Files.move(writable, directory.resolve("g".repeat(255)));
    PendingWrites pending = new PendingWrites(directory);

    long last = 1_000;
    for (int start = 0; start < Generations.SPARES; start++) {
      long next = new GenerationFile(full).next(9_000_000 - start / 2 * 1_000, pending);
      assertThat(next).isGreaterThanOrEqualTo(Generations.afterRun(last));
      last = next;
    }
    assertThat(full).content().startsWith("1000\nDo not edit.");
    assertThat(new GenerationFile(full).next(9_000_000, pending))
        .as("without a spare, the clock decides")
        .isEqualTo(9_000_000);

    GenerationFile repaired = new GenerationFile(Files.move(full, writable));
    long saved = repaired.next(0, pending);
    assertThat(saved).isGreaterThanOrEqualTo(Generations.afterRun(last));
    assertThat(repaired.last()).as("the spares are back").isEqualTo(saved);
  }
}
