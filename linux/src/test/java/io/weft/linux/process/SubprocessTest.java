package io.weft.linux.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.testing.Programs;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class SubprocessTest {
  private static final Duration PATIENT = Duration.ofMinutes(1);

  private static Subprocess sh(String script, Duration timeout) throws IOException {
    return Subprocess.run(List.of("sh", "-c", script), timeout);
  }

  @Test
  void collectsBothStreamsAndGivesNoInput() throws IOException {
    assertThat(sh("cat; echo out; echo err >&2; exit 3", PATIENT))
        .isEqualTo(new Subprocess(3, "out\nerr\n"));
  }

  @Test
  void outputLargerThanAPipeDoesNotBlockTheProgram() throws IOException {
    assertThat(sh("head -c 1000000 /dev/zero", PATIENT))
        .isEqualTo(new Subprocess(0, "\0".repeat(1_000_000)));
  }

  @Test
  void endlessOutputStopsAtTheLimit() throws IOException {
    var endless = Programs.command("cat", "/dev/zero").redirectErrorStream(true);
    assertThat(Subprocess.run(endless, PATIENT, 5).output()).isEqualTo("\0".repeat(5));
  }

  @Test
  void aHungProgramIsKilledWithItsChildren() throws Exception {
    String seconds = "600." + ProcessHandle.current().pid();
    String script = "sleep " + seconds + "; true";
    assertThatThrownBy(() -> sh(script, Duration.ofSeconds(1)))
        .isInstanceOf(InterruptedIOException.class)
        .hasMessageStartingWith("'sh -c " + script + "' did not finish in 1 s");
    while (ProcessHandle.allProcesses()
        .anyMatch(process -> process.info().commandLine().orElse("").contains(seconds))) {
      Thread.sleep(10);
    }
  }

  @Test
  void anOrphanThatKeepsTheOutputOpenIsNotWaitedFor() {
    // The orphan ends with this JVM. The JDK itself closes a pipe that nobody reads at the exit.
    String script = "tail -f /dev/null --pid=$PPID & sleep 1";
    assertThatThrownBy(() -> sh(script, Duration.ofSeconds(2)))
        .hasMessageContaining("did not finish in 2 s");
  }

  @Test
  void anInterruptEndsTheWaitAndIsKept() {
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> sh("exec sleep 600", PATIENT)).hasMessage("interrupted");
    assertThat(Thread.interrupted()).isTrue();
  }
}
