package io.weft.simulator.fleet.run;

import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Scenario files among the test sources; the build directory may still hold deleted ones. */
final class ScenarioFiles {
  private static final Path ROOT = Path.of("src/test/resources");

  private ScenarioFiles() {}

  static List<String> in(String directory) throws IOException {
    try (Stream<Path> files = Files.list(ROOT.resolve(directory))) {
      return files.map(file -> ROOT.relativize(file).toString()).sorted().toList();
    }
  }

  static Scenario read(String file) {
    try {
      return switch (Scenarios.parse(ROOT.resolve(file))) {
        case ScenarioResult.Valid valid -> valid.scenario();
        case ScenarioResult.Invalid invalid -> throw new AssertionError(invalid.errors());
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
