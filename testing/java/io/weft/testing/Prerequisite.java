package io.weft.testing;
import java.nio.file.Files;
import java.util.stream.Stream;
import java.util.List;
import java.util.Optional;
import java.nio.file.Path;

import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;
/** Skips a test that lacks a tool, or fails it if {@code WEFT_REQUIRE} contains the word. */
public record Prerequisite(String word) {
  public void require(boolean present, String remedy) {
    if (List.of(System.getenv().getOrDefault("WEFT_REQUIRE", "").split(",", -1)).contains(word)) {
      Assertions.assertTrue(present, remedy);
    }
    Assumptions.assumeTrue(present, remedy);
  }

  /** The full path of a program on the PATH. */
  public String program(String name) {
    Optional<Path> found = Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1)).map(directory -> Path.of(directory, name)).filter(Files::isExecutable).findFirst();
    require(found.isPresent(), "install " + name);
    return found.orElseThrow().toString();
  }
}
