package io.weft.testing;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

/** Generates the inputs of a {@link PropertyTest} and records them for the failure report. */
public final class Inputs {
  private record Input(String name, Gen<?> generator, long seed) {}

  private final long seed;
  private final SplittableRandom random;
  private final List<Input> current = new ArrayList<>();
  private long attempt;

  Inputs(long seed, String property) {
    this.seed = seed;
    // Properties that share a generator get different inputs.
    this.random = new SplittableRandom(seed ^ ((long) property.hashCode() << 32));
  }

  /** Generates an input, which a failure reports under the given name. */
  public <T> T get(String name, Gen<T> generator) {
    Input input = new Input(name, generator, random.nextLong());
    current.add(input);
    return generator.next(new Sampler(input.seed(), attempt));
  }

  long seed() {
    return seed;
  }

  void startTry(long attempt) {
    this.attempt = attempt;
    current.clear();
  }

  String describe() {
    StringBuilder text = new StringBuilder();
    for (Input input : current) {
      // Generated again because the test may have modified its copy.
      Object value = input.generator().next(new Sampler(input.seed(), attempt));
      text.append("  %s = %s%n".formatted(input.name(), format(value)));
    }
    return text.toString();
  }

  private static String format(Object value) {
    if (value instanceof byte[] bytes) {
      return bytes.length + " bytes: " + HexFormat.of().formatHex(bytes);
    }
    String raw = value instanceof String ? "\"" + value + "\"" : value.toString();
    StringBuilder text = new StringBuilder();
    raw.chars()
        .forEach(
            c -> text.append(c < ' ' || c > '~' ? "\\u%04x".formatted(c) : Character.toString(c)));
    return text.toString();
  }

  @Override
  public String toString() {
    return "seed " + seed;
  }
}
