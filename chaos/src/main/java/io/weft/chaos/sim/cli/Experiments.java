package io.weft.chaos.sim.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.simulator.figures.Quantile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Helpers for commands that tabulate many runs. */
final class Experiments {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double PERCENT = 100;

  private Experiments() {}

  /** Parses an option's value as an enum constant, ignoring case. */
  static <E extends Enum<E>> E one(String option, String name, E[] all) {
    for (E e : all) {
      if (title(e).equalsIgnoreCase(name)) {
        return e;
      }
    }
    throw new ApiException(
        ErrorKind.USAGE,
        option + ": there is no '" + name + "'; choose from " + String.join(", ", titles(all)));
  }

  /** Parses each of an option's values as an enum constant. */
  static <E extends Enum<E>> List<E> several(String option, List<String> names, E[] all) {
    List<E> chosen = new ArrayList<>();
    for (String name : names) {
      chosen.add(one(option, name, all));
    }
    return chosen;
  }

  /** The names of enum constants, as written in tables and options. */
  static <E extends Enum<E>> List<String> titles(E[] all) {
    return Arrays.stream(all).map(Experiments::title).toList();
  }

  /** A constant's name in tables and options. */
  static String title(Enum<?> e) {
    return e.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns a quantile in seconds, or null if there are no samples. */
  static @Nullable Double quantile(List<Long> sortedNanos, double share) {
    return sortedNanos.isEmpty()
        ? null
        : sortedNanos.get(Quantile.index(sortedNanos.size(), share)) / NANOS_PER_SECOND;
  }

  /** Formats a duration for a table cell, passing null through. */
  static @Nullable String seconds(@Nullable Double value) {
    return value == null ? null : String.format(Locale.ROOT, "%.2f s", value);
  }

  /** Formats a fraction as a percentage for a table cell, passing null through. */
  static @Nullable String percent(@Nullable Double share, int digits) {
    return share == null
        ? null
        : String.format(Locale.ROOT, "%." + digits + "f %%", PERCENT * share);
  }

  /** The samples of all runs, sorted. */
  static <R> List<Long> sorted(List<R> runs, Function<R, List<Long>> samples) {
    return runs.stream().map(samples).flatMap(List::stream).sorted().toList();
  }
}
