package io.weft.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.cli.WeftMain;
import io.weft.testing.Programs;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the chaos run that {@code testing/releases/record} saved from each release. */
@Tag("ci")
final class StoredRunsTest {
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path directory;

  static List<Path> releases() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("../testing/releases"))) {
      return files.filter(Files::isDirectory).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aRunIsRecheckedWithTheReleasesResultAndRendered(Path release) throws Exception {
    Programs.require("xz");
    String archive = release.resolve("chaos.tar.xz").toString();
    Process tar = Programs.command("tar", "-xf", archive, "-C", directory.toString()).start();
    assertThat(tar.waitFor()).isZero();
    JsonNode released = JSON.readTree(directory.resolve("report.json").toFile());
    Path run = directory.resolve("run");
    Files.delete(run.resolve("report.html"));

    JsonNode now = JSON.readTree(report(run.toString(), "--check", "-o", "json"));
    for (String key : List.of("checker", "outcome", "judged")) {
      assertThat(now.findValuesAsString(key))
          .isNotEmpty()
          .isEqualTo(released.findValuesAsString(key));
    }
    assertThat(report(run.toString())).contains("1 of 1 rounds");
    assertThat(run.resolve("report.html")).content().contains("create-network");
  }

  private static String report(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    String[] line =
        Stream.concat(Stream.of("chaos", "report"), Stream.of(arguments)).toArray(String[]::new);
    assertThat(WeftMain.run(new PrintWriter(out, true), new PrintWriter(err, true), line))
        .as("%s%s", out, err)
        .isZero();
    return out.toString();
  }
}
