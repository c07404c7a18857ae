package io.weft.chaos.scenario;

import io.weft.chaos.run.RunDirectory;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.simulator.checker.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * The result of running one scenario in the simulator and in a lab.
 *
 * @param convergence from the end of the last fault until the whole cluster agrees
 * @param routesChecked how many real flows had to pass a cut or a NAT before the faults ended
 * @param lagSeconds how far the lab fell behind the schedule, since a restart delays later faults
 */
public record Comparison(
    String scenario,
    long seed,
    Verdict.Outcome outcome,
    List<FaultTimes> faults,
    Seconds convergence,
    double lagSeconds,
    int routesChecked,
    List<Omission> notReproduced,
    List<Violation> violations) {
  private static final String FILE = "comparison.json";

  /** One time from each run; null if the event did not occur. */
  public record Seconds(@Nullable Double simulated, @Nullable Double real) {}

  /** The times that {@link MembershipTimeline} defines. */
  public record FaultTimes(String fault, Seconds detection, Seconds convergence) {}

  public record Omission(String what, String why) {}

  /** A violation in the run "simulated" or "real". */
  public record Violation(String run, String invariant, String detail) {}

  /** Reads the result in an output directory, if it has one. */
  public static Optional<Comparison> read(Path directory) {
    Path file = directory.resolve(FILE);
    try {
      return Files.isRegularFile(file)
          ? Optional.of(RunDirectory.JSON.readValue(file.toFile(), Comparison.class))
          : Optional.empty();
    } catch (JacksonException e) {
      throw new ApiException(ErrorKind.USAGE, file + " is damaged: run the scenario again", e);
    }
  }

  void write(Path directory) throws IOException {
    Files.write(
        directory.resolve(FILE),
        RunDirectory.JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(this));
  }
}
