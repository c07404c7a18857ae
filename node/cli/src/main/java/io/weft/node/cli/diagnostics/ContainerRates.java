package io.weft.node.cli.diagnostics;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.ContainerStatsList;
import io.weft.node.api.view.ContainerStatsView;
import io.weft.node.table.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The loss page of {@code weft top}: the retransmissions and drops of this host's containers. */
final class ContainerRates {
  /**
   * Averages since the previous sample.
   *
   * @param retransmittedPercent of the segments sent; null if there were none
   */
  record Rates(
      double sentPerSecond,
      double retransmittedPerSecond,
      @Nullable Double retransmittedPercent,
      double droppedPerSecond) {}

  /** A container's counters, and its rates unless this is its first sample. */
  record Row(ContainerStatsView totals, @Nullable Rates rates) {
    double lossesPerSecond() {
      return rates == null ? 0 : rates.retransmittedPerSecond() + rates.droppedPerSecond();
    }
  }

  private final ApiClient client;
  private Map<String, ContainerStatsView> previous = Map.of();
  private long previousNanos;

  ContainerRates(ApiClient client) {
    this.client = client;
  }

  /** Takes a sample. The containers that lose the most come first. */
  List<Row> sample() {
    List<ContainerStatsView> containers =
        client.get("/v1/container-stats", ContainerStatsList.class).containers();
    long now = System.nanoTime();
    double seconds = (now - previousNanos) / 1e9;
    Map<String, ContainerStatsView> current = new HashMap<>();
    List<Row> rows = new ArrayList<>();
    for (ContainerStatsView totals : containers) {
      ContainerStatsView before = previous.get(totals.id());
      rows.add(new Row(totals, before == null ? null : rates(before, totals, seconds)));
      current.put(totals.id(), totals);
    }
    previous = current;
    previousNanos = now;
    rows.sort(Comparator.comparingDouble(Row::lossesPerSecond).reversed());
    return rows;
  }

  /** Skips a sample, so that the next rates do not average over the time in between. */
  List<Row> skip() {
    previous = Map.of();
    return List.of();
  }

  private static Rates rates(ContainerStatsView before, ContainerStatsView now, double seconds) {
    long sent = Math.max(0, now.sentSegments() - before.sentSegments());
    long resent = Math.max(0, now.retransmittedSegments() - before.retransmittedSegments());
    long dropped = Math.max(0, dropped(now) - dropped(before));
    return new Rates(
        sent / seconds,
        resent / seconds,
        sent == 0 ? null : 100.0 * resent / sent,
        dropped / seconds);
  }

  private static long dropped(ContainerStatsView totals) {
    return totals.rxDropped() + totals.txDropped();
  }

  static String table(List<Row> rows) {
    Table table =
        new Table("CONTAINER", "SENT/S", "RETRANS/S", "RETRANS%", "DROPS/S", "RETRANS", "DROPS");
    for (Row row : rows) {
      Rates rates = row.rates();
      table.row(
          row.totals().name(),
          rates == null ? null : number("%.0f", rates.sentPerSecond()),
          rates == null ? null : number("%.1f", rates.retransmittedPerSecond()),
          rates == null ? null : number("%.1f%%", rates.retransmittedPercent()),
          rates == null ? null : number("%.1f", rates.droppedPerSecond()),
          row.totals().retransmittedSegments(),
          dropped(row.totals()));
    }
    return table.format();
  }

  private static @Nullable String number(String format, @Nullable Double value) {
    return value == null ? null : String.format(Locale.ROOT, format, value);
  }
}
