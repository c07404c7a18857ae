package io.weft.node.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code ./weft test --affected}, on this checkout's map and on a small project. */
final class AffectedTestsTest {
  private static final String SLOW = "@Tag(\"slow\")\n";
  private static final String MAIN = "core/src/main/java/io/weft/";
  private static final String ACCEPTANCE = "app/src/test/java/acceptance/";
  private static final String MAP =
      """
      [Build]
      paths pom.xml
      tests all
      [DNS]
      paths ~/dns/
      tests Dns*Test QuickTest
      step  run the soak
      remedy DnsTest fetch a resolver
      [Policy]
      paths ~/policy/*.java
      tests PolicyTest HoursTest
      instead HoursTest run the matrix
      [Tables]
      paths ~/table/
      module no
      tests none
      """;

  private Path root;
  private ScriptedCheckout checkout;

  @BeforeEach
  void writeProject(@TempDir Path directory) throws IOException {
    root = directory.resolve("my checkout");
    checkout = new ScriptedCheckout(root);
    checkout.write("testing/affected/map.txt", MAP);
    checkout.write("core/pom.xml", "");
    for (String source : List.of("dns/Zone", "policy/Rule", "table/Table")) {
      checkout.write(MAIN + source + ".java", "class " + source);
    }
    checkout.write(
        "core/src/test/java/CoreContract.java", "abstract class CoreContract {\n" + SLOW);
    checkout.write("core/src/test/java/CoreTest.java", "class CoreTest extends CoreContract {");
    checkout.write("core/src/fixtures/java/Wire.java", "");
    checkout.write(ACCEPTANCE + "Rig.java", "new Wire(\"../testing/hosts\");");
    checkout.write(ACCEPTANCE + "DnsTest.java", SLOW + "new Rig();");
    checkout.write(ACCEPTANCE + "PolicyTest.java", "// Rig\n  " + SLOW + "page(\"guides/a.md\");");
    checkout.write(ACCEPTANCE + "HoursTest.java", SLOW);
    checkout.write(ACCEPTANCE + "QuickTest.java", "new Rig();");
    checkout.write("testing/hosts/start up", "");
    checkout.write("docs/guides/a.md", "");
    checkout.write("README.md", "");
  }

  @Test
  void theRealMapSelectsEverySlowTestCoversEveryMainSourceAndHasNoStaleEntry() throws Exception {
    ProcessBuilder check = Programs.command("../weft", "test", "--affected", "--check");
    check.environment().put("JAVA_HOME", System.getProperty("java.home"));
    assertThat(ScriptedCheckout.output(check, 0)).contains("the map is complete");
  }

  @ParameterizedTest
  @CsvSource({
    MAIN + "dns/Zone.java, CoreTest DnsTest",
    MAIN + "policy, CoreTest PolicyTest",
    MAIN + "table/Table.java, ''",
    ACCEPTANCE + "PolicyTest.java, PolicyTest",
    "core/src/test/java/CoreContract.java, CoreTest",
    "core/src/fixtures/java/Wire.java, DnsTest",
    "testing/hosts/start up, DnsTest",
    "docs/guides/a.md, PolicyTest",
    "core/pom.xml, CoreTest DnsTest PolicyTest",
    "pom.xml, CoreTest DnsTest PolicyTest",
    "README.md, ''"
  })
  void aPathSelectsItsTests(String path, String tests) throws Exception {
    assertThat(selected("--paths", path)).isEqualTo(tests);
  }

  @Test
  void theListHasReasonsFurtherStepsAndUncoveredPaths() throws Exception {
    assertThat(affected(0, "--list", "--paths", "README.md", "core"))
        .containsPattern("DnsTest +DNS\n")
        .contains("No slow test covers:\n    README.md\n", "  run the matrix\n    run the soak\n");
  }

  @Test
  void theCheckNamesEveryFaultOfTheMap() throws Exception {
    affected(0, "--check");
    checkout.write(ACCEPTANCE + "NewTest.java", SLOW + "new Rig();");
    checkout.write(ACCEPTANCE + "Cases.java", SLOW);
    checkout.write(MAIN + "fresh/Feature.java", "");
    checkout.write(
        "testing/affected/map.txt",
        MAP + "[Itself]\npaths ~/gone/ " + ACCEPTANCE + "\ntests NewTest GoneTest\ntset A\n");

    assertThat(affected(1, "--check"))
        .hasLineCount(6)
        .contains(
            "no path selects " + ACCEPTANCE + "NewTest.java",
            "Cases.java has the tag 'slow', but is no test class",
            "covers " + MAIN + "fresh/Feature.java",
            "map.txt:18: no file matches ~/gone/",
            "map.txt:19: no test class matches GoneTest",
            "map.txt:20: unknown keyword 'tset'");
  }

  @Test
  void aMainSourceWithoutARuleIsAnError() throws Exception {
    checkout.write(MAIN + "fresh/Feature.java", "");
    assertThat(affected(1, "--paths", MAIN + "fresh")).contains("no rule", "Feature.java");
  }

  @Test
  void theChangeIsCommitsSinceTheBaseAndModifiedUntrackedDeletedAndRenamedFiles() throws Exception {
    commitProject();
    assertThat(affected(0)).contains("selects no slow test");

    git("checkout", "-b", "topic");
    git("mv", MAIN + "dns/Zone.java", MAIN + "table/Zone.java");
    git("commit", "-m", "Rename");
    assertThat(selected()).isEqualTo("CoreTest DnsTest");
    assertThat(selected("HEAD")).isEmpty();

    checkout.write("docs/guides/a.md", "modified");
    assertThat(selected("HEAD")).isEqualTo("PolicyTest");
    git("commit", "-am", "Modify");
    checkout.write("testing/hosts/new é file", "");
    assertThat(selected("HEAD")).isEqualTo("DnsTest");
    Files.delete(root.resolve(ACCEPTANCE + "DnsTest.java"));
    Files.delete(root.resolve(MAIN + "policy/Rule.java"));
    assertThat(selected("HEAD")).isEqualTo("CoreTest PolicyTest");
  }

  @Test
  void theBasesOwnCommitsAreNoChangeAndMainIsComparedWithItsUpstream() throws Exception {
    commitProject();
    git("branch", "topic");
    checkout.write("docs/guides/a.md", "modified");
    git("commit", "-am", "Modify");
    git("branch", "--set-upstream-to", "topic");
    assertThat(selected()).isEqualTo("PolicyTest");
    git("checkout", "topic");
    assertThat(selected()).isEmpty();
  }

  @Test
  void aMissingCheckoutOrBaseGetsOneLine() throws Exception {
    Programs.require("git");
    assertThat(affected(2)).hasLineCount(1).contains("not a Git checkout", "--paths");
    commitProject();
    assertThat(affected(2, "mian")).hasLineCount(1).contains("'mian' is not a commit");
    git("checkout", "--orphan", "unrelated");
    assertThat(affected(2)).hasLineCount(1).contains("Git cannot read HEAD");
    git("commit", "-m", "Unrelated");
    assertThat(affected(2)).hasLineCount(1).contains("no common ancestor");
    git("branch", "-D", "main");
    assertThat(affected(2)).hasLineCount(1).contains("no branch main");
  }

  @Test
  void aMissingGitGetsOneLine() throws Exception {
    String launcher = Files.readString(root.resolve("weft"));
    checkout.write("weft", launcher.replace("# --- go", "command() { [ \"$2\" != git ]; }\n#"));
    assertThat(affected(5)).hasLineCount(1).contains("Git is missing", "--paths");
  }

  @ParameterizedTest
  @CsvSource({
    "--paths, one or more paths",
    "main --paths core, and no base",
    "--paths absent, absent does not exist",
    "--paths .., is outside",
    "one two, takes one base",
    "--all, does not take --all",
    "-Dtest=A, omit -Dtest=A"
  })
  void badArgumentsGetOneLine(String arguments, String message) throws Exception {
    assertThat(affected(2, arguments.split(" ", -1))).hasLineCount(1).contains(message);
  }

  @Test
  void aRunPassesOnlyIfEverySelectedClassRanWithoutASkip() throws Exception {
    String[] arguments = {"--verbose", "--paths", MAIN + "dns"};
    String core =
        """
        echo "$@"
        mkdir -p core/target/surefire-reports app/target/surefire-reports
        echo '<testcase/>' >core/target/surefire-reports/TEST-CoreTest.xml
        echo '[INFO] Tests run: 2, Failures: 0, Errors: 0, Skipped: 0'
        """;
    String both =
        core + "echo '<testcase/>' >'app/target/surefire-reports/TEST-acceptance.DnsTest$A.xml'\n";

    checkout.withMaven(both);
    assertThat(affected(0, arguments))
        .contains("-pl app,core -am -Dgroups=slow", "-Dtest=CoreTest,acceptance.DnsTest")
        .contains("run the soak");

    checkout.withMaven(core);
    assertThat(affected(1, arguments)).contains("NOT RUN:\n    DnsTest: it ran no slow test");

    checkout.withMaven(
        both + "printf '1\\tacceptance.DnsTest$A\\tno dig\\tm\\n' >app/target/skipped-tests.txt");
    assertThat(affected(1, arguments))
        .contains("NOT RUN:\n    DnsTest$A#m: no dig\n", "DnsTest: fetch a resolver");

    checkout.withMaven(both + "echo '[ERROR] Tests run: 1, Failures: 1, Errors: 0, Skipped: 0'");
    assertThat(affected(1, arguments)).contains("1 failed").doesNotContain("NOT RUN");
  }

  @Test
  void aRunGetsTheToolsThatCiHasInstalled() throws Exception {
    checkout.write("cache/present", "");
    checkout.write(
        ".ci/env.sh",
        "export WEFT_CACHE=$PWD/cache PRESENT=$PWD/cache/present ABSENT=$PWD/cache/absent");
    checkout.withMaven("echo \"tools: ${PRESENT##*/}, ${ABSENT:-unset}\"");
    assertThat(affected(1, "--verbose", "--paths", "docs")).contains("tools: present, unset");
  }

  private String affected(int exitCode, String... arguments) throws Exception {
    return checkout.weftTest(exitCode, prepend("--affected", arguments));
  }

  /** The names of the listed classes, separated by spaces. */
  private String selected(String... arguments) throws Exception {
    return String.join(
        " ",
        affected(0, prepend("--list", arguments))
            .lines()
            .map(line -> line.strip().split(" ", -1)[0])
            .filter(word -> word.endsWith("Test"))
            .toList());
  }

  private static String[] prepend(String first, String... rest) {
    return Stream.concat(Stream.of(first), Stream.of(rest)).toArray(String[]::new);
  }

  private void commitProject() throws Exception {
    git("init", "-b", "main");
    git("config", "user.name", "Test");
    git("config", "user.email", "test@example.com");
    git("add", ".");
    git("commit", "-m", "Start");
  }

  private void git(String... arguments) throws Exception {
    ScriptedCheckout.output(
        Programs.command(prepend("git", arguments)).directory(root.toFile()), 0);
  }
}
