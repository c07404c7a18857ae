package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.cli.WeftMain;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real agents keep their traffic flowing behind NATs and along a chain of relays. */
@Tag("slow")
final class TopologyChaosTest {
  @ParameterizedTest
  @ValueSource(strings = {"nat:all", "partition:chain"})
  void trafficSurvives(String nemesis, @TempDir Path directory) {
    Needs.netns();
    StringWriter printed = new StringWriter();
    int code =
        WeftMain.run(
            new PrintWriter(printed),
            new PrintWriter(printed),
            "chaos",
            "run",
            "--workload=traffic",
            "--nemesis=" + nemesis,
            "--nodes=4",
            "--rounds=1",
            "--rate=4",
            "--hold=25s",
            "--dir=" + directory.resolve("run"));
    assertThat(code).as(printed.toString()).isZero();
  }
}
