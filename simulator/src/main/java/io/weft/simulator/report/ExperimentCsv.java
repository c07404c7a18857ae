package io.weft.simulator.report;

import io.weft.simulator.experiment.Availability;
import io.weft.simulator.experiment.Experiment;
import io.weft.simulator.experiment.Measure;
import io.weft.simulator.experiment.Trial;
import io.weft.simulator.experiment.Variant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An experiment as CSV, one row per run. Never is {@code inf}, and not applicable is empty. */
public final class ExperimentCsv {
  private static final Pattern NEEDS_QUOTES = Pattern.compile("[,\"\r\n]");

  private ExperimentCsv() {}

  public static String of(Experiment experiment) {
    SortedSet<String> rates = new TreeSet<>();
    experiment.variants().forEach(variant -> rates.addAll(variant.rates().keySet()));
    Stream.of(Measure.values()).forEach(measure -> rates.remove(measure.key)); // no column twice
    Availability all =
        Availability.pooled(experiment.variants().stream().map(Variant::availability).toList());
    List<String> header = new ArrayList<>(experiment.variants().getFirst().config().keySet());
    header.addAll(List.of("seed", "violations"));
    Stream.of(Measure.values()).forEach(measure -> header.add(measure.key));
    header.addAll(rates);
    all.byHost().keySet().forEach(host -> header.add("availability.byHost." + host));
    all.overTime().keySet().forEach(second -> header.add("availability.overTime." + second));
    StringBuilder csv = new StringBuilder(line(header));
    for (Variant variant : experiment.variants()) {
      for (Trial run : variant.runs()) {
        List<String> row = new ArrayList<>(variant.config().values());
        row.add(Long.toString(run.seed()));
        row.add(Integer.toString(run.violations().size()));
        Stream.of(Measure.values()).forEach(measure -> row.add(cell(measure.of(run))));
        rates.forEach(
            rate -> row.add(run.rates().containsKey(rate) ? "" + run.rates().get(rate) : ""));
        Availability own = run.availability();
        all.byHost().keySet().forEach(host -> row.add(percent(own.byHost().get(host))));
        all.overTime().keySet().forEach(second -> row.add(percent(own.overTime().get(second))));
        csv.append(line(row));
      }
    }
    return csv.toString();
  }

  private static String percent(Availability.@Nullable Share share) {
    return share == null ? "" : Double.toString(share.percent());
  }

  private static String cell(OptionalDouble value) {
    if (value.isEmpty()) {
      return "";
    }
    return Double.isInfinite(value.getAsDouble()) ? "inf" : Double.toString(value.getAsDouble());
  }

  private static String line(List<String> cells) {
    return cells.stream()
        .map(cell ->
            NEEDS_QUOTES.matcher(cell).find() ? '"' + cell.replace("\"", "\"\"") + '"' : cell)
        .collect(Collectors.joining(",", "", "\n"));
  }
}
