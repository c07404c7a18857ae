package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.chaos.run.Hold;
import io.weft.chaos.run.RunDirectory;
import io.weft.chaos.run.RunPlan;
import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The launcher gives an ordinary user namespaces for a lab. In them an operator's ssh would have no
 * network. Its choice alone is run here, as tests may be root's.
 */
class LauncherNamespaceTest {
  private static final String CHOICE =
      """
      eval "$(sed -n '/^find_command()/,/^}/p; /^in_service()/,/^}/p; /^choose_namespace()/,/^}/p' ../weft)"
      prepare_lab() { exit 7; }
      find_command chaos run
      choose_namespace chaos run \
      """;

  @TempDir Path dir;

  private static boolean isolates(String options) throws IOException, InterruptedException {
    int code = Programs.command("/bin/sh", "-euc", CHOICE + options).start().waitFor();
    assertThat(code).isIn(0, 7);
    return code == 7;
  }

  private Path begun(String backend) throws IOException {
    RunPlan plan = new RunPlan(backend, "names", "none", 3, 1, 10, 7, Hold.SHORT, 0);
    return RunDirectory.create(dir.resolve(backend), plan).path();
  }

  @Test
  void aLabIsIsolated() throws IOException, InterruptedException {
    assertThat(isolates("--nemesis kill")).isTrue();
    assertThat(isolates("--resume " + begun("lab"))).isTrue();
  }

  @Test
  void aRunInServiceKeepsTheOperatorsNetwork() throws IOException, InterruptedException {
    Path run = begun("service");
    assertThat(isolates("--rounds 1 --socket a")).isFalse();
    assertThat(isolates("--resume " + run)).isFalse();
    assertThat(isolates("--resume=" + run)).isFalse();
  }
}
