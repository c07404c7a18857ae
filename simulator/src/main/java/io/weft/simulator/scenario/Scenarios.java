package io.weft.simulator.scenario;

import io.weft.overlay.input.InputException;
import io.weft.overlay.input.InputText;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongFunction;

/** Reads, writes and generates scenarios. */
public final class Scenarios {
  /** The name of the scenario that is generated entirely from its seed. */
  public static final String RANDOM = Swarm.NAME;

  public static final int MAX_FILE_KIB = 1_024;

  public static final int MAX_HOSTS = PlaceParser.MAX_HOSTS;

  private static final String FOLDER = "/io/weft/simulator/scenarios/";
  private static final String SUFFIX = ".yaml";
  private static final Map<String, LongFunction<Scenario>> GENERATORS =
      Map.of(
          RANDOM,
          Swarm::of,
          VoterChurn.NAME,
          VoterChurn::of,
          RestartChurn.NAME,
          RestartChurn::of,
          Operations.NAME,
          Operations::of);

  /** A built-in scenario. */
  public record Named(String name, String description) {}

  private Scenarios() {}

  /** Whether a scenario, a host or a region may have this name. */
  public static boolean isName(String text) {
    return Shape.NAME.read().apply(text).filter(text::equals).isPresent();
  }

  /**
   * Reads a file.
   *
   * @throws IOException when it cannot be read
   */
  public static ScenarioResult parse(Path file) throws IOException {
    try {
      return parse(file.toString(), InputText.read(file, MAX_FILE_KIB));
    } catch (InputException e) {
      return new ScenarioResult.Invalid(
          List.of(new ScenarioError(file.toString(), 1, "", "the file " + e.getMessage())));
    }
  }

  /**
   * Reads a scenario's text.
   *
   * @param file the name for messages, and for the scenario when it has none
   */
  public static ScenarioResult parse(String file, String text) {
    String base = Path.of(file).getFileName().toString();
    String stem = base.replaceFirst("\\.ya?ml$", "").replaceAll("[^A-Za-z0-9._-]", "-");
    String name = Shape.NAME.read().apply(stem).orElse("scenario");
    return ScenarioParser.parse(file, text, name);
  }

  /** Writes a scenario so that it reads back as the same. */
  public static String write(Scenario scenario) {
    return write(scenario, "");
  }

  /** Writes a scenario with a description. */
  public static String write(Scenario scenario, String description) {
    return ScenarioWriter.write(scenario, description);
  }

  /** Expands the random faults from a seed. */
  public static Scenario concrete(Scenario scenario, long seed) {
    return Expansion.of(scenario.seeded(seed), seed);
  }

  /** Generates a fully expanded scenario from a seed. */
  public static Scenario random(long seed) {
    return Swarm.of(seed);
  }

  /** Whether this built-in scenario comes from a generator instead of a file. */
  public static boolean isGenerated(String name) {
    return GENERATORS.containsKey(name);
  }

  /** Expands a scenario that {@link #isGenerated}. */
  public static Scenario generate(String name, long seed) {
    return Objects.requireNonNull(GENERATORS.get(name), name).apply(seed);
  }

  /** The built-in scenarios; {@link #RANDOM} is last. */
  public static List<Named> library() {
    List<Named> all = new ArrayList<>();
    for (String name : resource("index").lines().filter(l -> !l.isBlank()).toList()) {
      all.add(new Named(name, valid(name).description()));
    }
    all.add(
        new Named(
            VoterChurn.NAME, "Generated from the seed: voter changes that faults interrupt."));
    all.add(
        new Named(
            RestartChurn.NAME,
            "Generated from the seed: repeated restarts on full or slow disks."));
    all.add(
        new Named(
            Operations.NAME,
            "Generated from the seed: restores, moves, upgrades, expiry and other rare operations."));
    all.add(
        new Named(
            RANDOM,
            "Generated from the seed: 2 to 9 hosts, settings, network, workload and faults."));
    return all;
  }

  /** Finds a built-in scenario that is not generated. */
  public static Optional<Scenario> named(String name) {
    return resource("index").lines().anyMatch(name::equals)
        ? Optional.of(valid(name).scenario())
        : Optional.empty();
  }

  /** The YAML source of a built-in scenario. */
  public static Optional<String> text(String name) {
    return resource("index").lines().anyMatch(name::equals)
        ? Optional.of(resource(name + SUFFIX))
        : Optional.empty();
  }

  private static ScenarioResult.Valid valid(String name) {
    return switch (parse(name + SUFFIX, resource(name + SUFFIX))) {
      case ScenarioResult.Valid valid -> valid;
      case ScenarioResult.Invalid invalid ->
          throw new AssertionError("invalid built-in scenario: " + invalid.errors());
    };
  }

  private static String resource(String name) {
    try (InputStream in = Scenarios.class.getResourceAsStream(FOLDER + name)) {
      if (in == null) {
        throw new AssertionError("missing from the jar: " + FOLDER + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + name, e);
    }
  }
}
