package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.weft.lab.Families;
import io.weft.lab.Lab;
import io.weft.lab.LabOptions;
import io.weft.node.lifecycle.AgentProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What makes a start cheap is used (design/runtime.md). A JVM that cannot use it says nothing, and
 * on a starved host the start then misses its bounds.
 */
@Tag("netns")
@Tag("slow")
final class QuickStartTest {
  private final String name = "quick-" + ProcessHandle.current().pid();
  private final Path loaded;
  private final Lab lab;

  QuickStartTest(@TempDir Path folder) {
    AcceptanceLab.requireNamespaces();
    loaded = folder.resolve("loaded");
    List<String> agent = new ArrayList<>(WeftProcess.PROGRAM.agentPrefix());
    agent.add(agent.indexOf("-cp"), "-Xlog:class+load:file=" + loaded + ":none");
    lab = new Lab(name, new AgentProgram(agent, WeftProcess.PROGRAM.shortPrefix()));
  }

  @AfterEach
  void down() throws IOException {
    lab.down();
  }

  private void up() throws IOException {
    lab.up(
        new LabOptions(name, 1, "user", AcceptanceLab.MTU, false, false, null, Families.DUAL),
        (step, detail) -> {},
        false);
  }

  @Test
  void anAgentTakesBouncyCastleFromItsArchive() throws IOException {
    assumeFalse(
        System.getProperty("java.vendor").startsWith("Oracle"), "this JDK wants signatures");
    up();

    assertThat(Files.readAllLines(loaded))
        .filteredOn(line -> line.startsWith("org.bouncycastle.jce.provider.BouncyCastleProvider "))
        .singleElement()
        .asString()
        .contains("source: shared objects file");
  }
}
