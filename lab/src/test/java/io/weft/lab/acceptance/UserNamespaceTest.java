package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import io.weft.testing.TestsByName;
import org.junit.jupiter.api.Test;

/** Gives a run without root its real cluster. A running JVM cannot enter a user namespace. */
final class UserNamespaceTest {
  @Test
  void anEncryptedClusterRunsWithoutPrivileges() throws Exception {
    Prerequisite.requireNetworkSetup();
    assumeTrue(
        Programs.command("unshare", "-Urnm", "true").start().waitFor() == 0,
        "user namespaces are not allowed: see docs/guides/simulator.md");
    Process tests =
        Programs.command(
                "unshare",
                "-Urnm",
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                TestsByName.class.getName(),
                WireTest.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = tests.inputReader().readAllAsString();
    assertThat(tests.waitFor()).as(output).isZero();
  }
}
