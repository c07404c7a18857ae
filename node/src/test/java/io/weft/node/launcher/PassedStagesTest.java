package io.weft.node.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When {@code .ci/run} skips a stage, in a real Git repository. */
final class PassedStagesTest {
  private static final String RAN = "ran\n";

  @TempDir Path checkout;
  @TempDir Path cache;

  @BeforeEach
  void createCheckout() throws Exception {
    Programs.require("git", "dpkg-query");
    bash(
        0, "git init -q; mkdir -p a/src/main a/src/test; touch a/src/{main,test}/A.java README.md");
  }

  @Test
  void aStageRunsAgainWhenAnInputChanges() throws Exception {
    assertThat(stage(0, "stock", "echo ran")).isEqualTo(RAN);
    assertThat(stage(0, "stock", "echo ran")).startsWith("stock is skipped: the same inputs");
    assertThat(stage(0, "lint", "echo ran")).isEqualTo(RAN);

    bash(0, "echo new | tee README.md a/src/test/A.java");
    assertThat(stage(0, "stock", "echo ran")).contains("skipped");
    assertThat(stage(0, "lint", "echo ran")).isEqualTo(RAN);

    for (String change :
        new String[] {"echo new >a/src/main/A.java", "touch new", "chmod +x new", "rm new"}) {
      bash(0, change);
      assertThat(stage(0, "stock", "echo ran")).as(change).isEqualTo(RAN);
    }
    Files.writeString(cache.resolve("vmlinuz"), "another kernel");
    assertThat(stage(0, "stock", "echo ran")).isEqualTo(RAN);
  }

  @Test
  void aFailureIsNoPass() throws Exception {
    stage(1, "stock", "false; true");
    assertThat(stage(0, "stock", "echo ran")).isEqualTo(RAN);
  }

  @Test
  void aRunDuringWhichAnInputChangedIsNoPass() throws Exception {
    stage(0, "stock", "touch new");
    bash(0, "rm new");
    assertThat(stage(0, "stock", "echo ran")).isEqualTo(RAN);
  }

  @Test
  void theTestStagesAreNeverSkipped() throws Exception {
    stage(0, "quick", "true");
    assertThat(stage(0, "quick", "echo ran")).isEqualTo(RAN);
  }

  private String stage(int exitCode, String name, String body) throws Exception {
    return bash(exitCode, ". \"$0\"; body() { %s; }; unless_passed %s body".formatted(body, name));
  }

  private String bash(int exitCode, String script) throws Exception {
    String library = Path.of("../.ci/passed.sh").toAbsolutePath().toString();
    ProcessBuilder builder = Programs.command("bash", "-euo", "pipefail", "-c", script, library);
    for (String variable : new String[] {"WEFT_CACHE", "WEFT_QEMU_KERNEL", "JAVA_HOME"}) {
      builder.environment().put(variable, cache.toString());
    }
    return ScriptedCheckout.output(builder.directory(checkout.toFile()), exitCode);
  }
}
