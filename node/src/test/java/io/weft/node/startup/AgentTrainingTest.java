package io.weft.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.process.ProcessArguments;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class AgentTrainingTest {
  /** Every installation trains, and a holder of tables would keep the scratch namespace alive. */
  @Test
  void theTrainingLeavesNoProcessBehind(@TempDir Path home) throws Exception {
    Prerequisite.NETNS.require(
        Programs.command("unshare", "-n", "true").start().waitFor() == 0, "run as root");
    Path log = home.resolve("log");
    Process training =
        Programs.command(
                "unshare",
                "-n",
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-Dweft.home=" + home,
                "-cp",
                System.getProperty("java.class.path"),
                AgentTraining.class.getName(),
                "isolated")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    assertThat(training.waitFor()).isZero();

    List<ProcessHandle> left =
        ProcessHandle.allProcesses().filter(process -> isHolder(process, home)).toList();
    left.forEach(ProcessHandle::destroyForcibly);
    assertThat(log).content().doesNotContain("training is incomplete");
    assertThat(left).isEmpty();
  }

  private static boolean isHolder(ProcessHandle process, Path home) {
    try {
      return ProcessArguments.of(Path.of("/proc/" + process.pid()))
          .contains(home + "/weft-policy/sleep");
    } catch (IOException _) {
      return false; // it has exited
    }
  }
}
