package io.weft.node.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.SkipListener;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Nothing is skipped in silence. */
final class SkippedTestsTest {
  @TempDir Path folder = Path.of("unset");

  static final class SomeSample {
    @Test
    void runs() {}

    @Test
    @Disabled("not on Mondays")
    void isDisabled() {}

    @Test
    void isAborted() {
      Assumptions.abort("no docker\there");
    }
  }

  static final class WholeSample {
    @BeforeAll
    static void needsRoot() {
      Assumptions.assumeTrue(false, "needs root");
    }

    @Test
    void first() {}

    @Test
    void second() {}
  }

  @Test
  void skippedTestsAndClassesAreRecordedWithTheirReason() throws Exception {
    Path file = folder.resolve("target").resolve("skipped.txt");
    LauncherFactory.create(
            LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build())
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(
                    DiscoverySelectors.selectClass(SomeSample.class),
                    DiscoverySelectors.selectClass(WholeSample.class))
                .build(),
            new SkipListener(file));
    assertThat(Files.readAllLines(file))
        .containsExactlyInAnyOrder(
            "1\t" + SomeSample.class.getName() + "\tnot on Mondays\tisDisabled",
            "1\t" + SomeSample.class.getName() + "\tno docker here\tisAborted",
            "2\t" + WholeSample.class.getName() + "\tneeds root\t");
  }

  @Test
  void aRunEndsWithItsOwnSkipsTheInstallCommandAndOneTotal() throws Exception {
    Path old = Files.createDirectories(folder.resolve("gossip/target"));
    Files.writeString(old.resolve("skipped-tests.txt"), "7\tOldTest\tof the last run\t\n");
    String maven =
        """
        printf '1\\ta.ATest\\tno root\\tfirst\\n3\\ta.BTest\\tneeds the program absent\\t\\n' >gossip/target/skipped-tests.txt
        printf '1\\ta.CTest\\tuses programs\\tthird\\n' >gossip/target/program-tests.txt
        echo 'noise'
        echo '[INFO] Building Weft gossip 1.0    [2/14]'
        echo '[INFO] Tests run: 200, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 1 s -- in a.CTest'
        echo '[INFO] Tests run: 200, Failures: 0, Errors: 0, Skipped: 0'
        echo '[WARNING] Tests run: 5, Failures: 0, Errors: 0, Skipped: 1'
        """;

    assertThat(weftTest(0, maven))
        .doesNotContain("noise", "OldTest")
        .containsSubsequence(
            "[2/14] Weft gossip\n  200 tests\n",
            "skipped 1: no root\n    ATest\n",
            "skipped 3: needs the program absent\n    BTest\n",
            " its-package && ./weft test --skipped\n")
        .endsWith("weft: 204 passed, 0 failed, 4 skipped\n");
    weftTest(1, "exit 1", "--skipped");
    assertThat(weftTest(0, "echo \"$@\"\n" + maven, "--skipped", "--verbose"))
        .contains(" -Dtest=a.ATest#first,a.BTest -DexcludedGroups=ci,slow");
    assertThat(folder.resolve("target/weft-test.programs")).hasContent("a.CTest#third");
  }

  @Test
  void aFailedTestALostJvmAndABrokenBuildEachFailTheRun() throws Exception {
    assertThat(weftTest(1, "echo '[ERROR] Tests run: 5, Failures: 1, Errors: 1, Skipped: 0'"))
        .endsWith("weft: 3 passed, 2 failed, 0 skipped\n");
    assertThat(weftTest(1, "echo '[ERROR] The forked VM terminated'")).contains("VM terminated");
    assertThat(weftTest(1, "echo '[ERROR] A.java: no symbol'; exit 1")).contains("no symbol");
    Path reports = Files.createDirectories(folder.resolve("node/target/surefire-reports"));
    weftTest(
        1, "sleep 0.1; echo '<testsuite name=\"A\" errors=\"1\">' >" + reports + "/TEST-A.xml");
    assertThat(weftTest(2, "", "-Dtest=Mistyped")).contains("no test matches");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--verbose                       | true",
        "-pl lab -am                     | true",
        "-Dtest=UnitTest,Cluster*#starts | true",
        "-Dtest=a.ClusterTest            | true",
        "-pl gossip -am                  | false",
        "-Dtest=UnitTest                 | false",
        "-DskipTests                     | false"
      })
  void onlyTestsThatRunTheLaunchersBuildWaitForIt(String arguments, boolean builds)
      throws Exception {
    ScriptedCheckout checkout =
        new ScriptedCheckout(folder).withMaven("echo '[ERROR] A.java: no symbol'; exit 1");
    checkout.write("lab/src/test/java/a/ClusterTest.java", "");
    checkout.write("chaos/src/test/java/a/ChaosTest.java", "");
    Files.delete(folder.resolve("target/dist/built"));

    String output = checkout.weftTest(builds ? 5 : 1, arguments.split(" ", -1));

    assertThat(output)
        .contains(builds ? "weft: build failed" : "weft: the run FAILED", "no symbol");
  }

  /** Runs the launcher with a script in Maven's place. */
  private String weftTest(int exitCode, String maven, String... arguments) throws Exception {
    return new ScriptedCheckout(folder).withMaven(maven).weftTest(exitCode, arguments);
  }
}
