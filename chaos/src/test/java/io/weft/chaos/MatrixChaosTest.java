package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.chaos.workload.Workload;
import io.weft.chaos.workload.Workloads;
import io.weft.node.cli.WeftMain;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the chaos matrix, for nightly builds that select tests by tag. {@code -Dweft.matrix} names
 * the directory in which the run is saved and resumed. {@code -Dweft.matrix.options} holds further
 * options of {@code weft chaos matrix}, separated by spaces.
 */
@Tag("chaos")
@Tag("matrix")
@Tag("netns")
@EnabledIfSystemProperty(
    named = MatrixChaosTest.FOLDER,
    matches = ".+",
    disabledReason = "it takes hours: -Dweft.matrix=DIR runs it")
@Tag("slow")
final class MatrixChaosTest {
  static final String FOLDER = "weft.matrix";

  /** Omits the flood workload, which only the soak test runs. */
  private static Stream<String> workloads() {
    return Workloads.all().stream().map(Workload::name).filter(name -> !name.equals("flood"));
  }

  @ParameterizedTest
  @MethodSource("workloads")
  void holdsWithEachNemesisAtEachTarget(String workload) {
    Needs.netns();
    String[] line =
        Stream.concat(
                Stream.of(
                    "chaos", "matrix", "--dir", System.getProperty(FOLDER), "--workload", workload),
                Stream.of(System.getProperty(FOLDER + ".options", "").split(" ", -1))
                    .filter(word -> !word.isEmpty()))
            .toArray(String[]::new);
    StringWriter said = new StringWriter();

    int code = WeftMain.run(new PrintWriter(said), new PrintWriter(said), line);

    assertThat(code).as(said.toString()).isZero();
    assertThat(said.toString()).contains("; 0 left");
  }
}
