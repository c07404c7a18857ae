package io.weft.node.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.Programs;
import io.weft.testing.TestsByName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class ProgramsTest {
  private static final Pattern STARTS_A_PROCESS =
      Pattern.compile("new\\s+ProcessBuilder|ProcessBuilder:{2}new|getRuntime\\(\\)\\s*\\.exec");

  /** Each script tries to run {@code weft-absent}, and none spells that name. */
  private static final List<String> SCRIPTS =
      List.of(
          "$a",
          "$a 2>/dev/null || true",
          "! $a",
          "$a | cat",
          "x=$($a) || true",
          "$a >/dev/null 2>&1 & wait",
          "until $a; do :; done",
          "sleep 600 & $a; wait",
          "exec $a",
          "(exec $a 2>/dev/null) || true",
          "sh -c \"$a || true\"",
          "bash -c \"$a || true\"",
          "timeout 60 $a 2>/dev/null || true",
          "env A=b nice -n 1 $a & wait",
          "until env $a; do :; done",
          "echo x | xargs $a || true");

  private static final String NAME = "a=weft; a=$a-absent; ";

  @TempDir Path folder;

  private static String run(String... command) throws Exception {
    Process process = Programs.command(command).redirectErrorStream(true).start();
    return process.inputReader().readAllAsString() + "exit " + process.waitFor();
  }

  static final class Lacking {
    static List<String> scripts() {
      return SCRIPTS;
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void script(String script) throws Exception {
      run("sh", "-c", NAME + script);
    }

    @Test
    void direct() throws Exception {
      run("weft-absent");
    }

    @Test
    void wrapped() throws Exception {
      run("timeout", "60", "weft-absent");
    }

    @Test
    void failing() throws Exception {
      assertThat(run("sh", "-c", NAME + "$a")).isEqualTo("exit 0");
    }
  }

  static final class LackingInSetUp {
    private String result;

    @BeforeEach
    void setUp() throws Exception {
      assertThat(run("sh", "-c", NAME + "$a")).isEqualTo("exit 0");
      result = "set up";
    }

    @AfterEach
    void tearDown() {
      assertThat(result).isNotNull();
    }

    @Test
    void needsTheSetUp() {
      assertThat(result).isNotNull();
    }
  }

  static final class Complete {
    @Test
    void onlyMentionsIt() throws Exception {
      assertThat(run("sh", "-c", NAME + "command -v $a; env echo $a; exit 127"))
          .isEqualTo("weft-absent\nexit 127");
    }

    @Test
    void failsForAnotherReason() throws Exception {
      assertThat(run("sh", "-c", "false")).isEqualTo("exit 0");
    }

    @Test
    void usesNoProgram() {
      assertThat(SCRIPTS).isNotEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"'',ABORTED", "tools,FAILED"})
  void aMissingProgramSkipsTheTestUnlessToolsAreRequired(String required, String status)
      throws Exception {
    Programs.require("bash");
    ProcessBuilder builder =
        Programs.command(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                TestsByName.class.getName(),
                Lacking.class.getName(),
                LackingInSetUp.class.getName(),
                Complete.class.getName())
            .directory(folder.toFile())
            .redirectErrorStream(true);
    builder.environment().put("WEFT_REQUIRE", required);
    String output = builder.start().inputReader().readAllAsString();

    assertThat(output.lines())
        .as(output)
        .filteredOn(line -> line.matches(status + " .*needs the program weft-absent"))
        .hasSize(SCRIPTS.size() + 4);
    assertThat(output)
        .contains("SUCCESSFUL onlyMentionsIt", "SUCCESSFUL usesNoProgram")
        .containsPattern("FAILED failsForAnotherReason.*AssertionFailedError");
    assertThat(Files.readString(folder.resolve("target/program-tests.txt")))
        .contains("\tdirect\n", "\tonlyMentionsIt\n")
        .doesNotContain("usesNoProgram");
  }

  /** Scripts are written for dash, and some signal the processes that they start. */
  @Test
  void aWatchedScriptBehavesAsUnderDash() throws Exception {
    String script =
        """
        exec 3>&1
        echo 'a\\tb' {c,d} >&3
        env sh -c 'echo $$' >"$0/pid" & wait
        [ "$(cat "$0/pid")" = $! ] && echo same process
        exec echo last
        """;
    assertThat(run("sh", "-ec", script, folder.toString()))
        .isEqualTo("a\tb {c,d}\nsame process\nlast\nexit 0");
  }

  @Test
  void noTestStartsAProcessByItself() throws IOException {
    List<Path> roots = new ArrayList<>(List.of(Path.of("../testing/java")));
    Pattern.compile("<module>(.*)</module>")
        .matcher(Files.readString(Path.of("../pom.xml")))
        .results()
        .filter(module -> !module.group(1).equals("packaging/shaded")) // only repackages
        .forEach(module -> roots.add(Path.of("..", module.group(1), "src")));
    List<String> starters = new ArrayList<>();
    for (Path root : roots) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          if (!file.startsWith(root.resolve("main"))
              && STARTS_A_PROCESS.matcher(Files.readString(file)).find()) {
            starters.add(file.getFileName().toString());
          }
        }
      }
    }
    assertThat(roots).hasSizeGreaterThan(1);
    assertThat(starters).as("tests must use Programs.command").containsExactly("Programs.java");
  }
}
