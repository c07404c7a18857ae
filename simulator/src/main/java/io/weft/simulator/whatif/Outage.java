package io.weft.simulator.whatif;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * How long something failed after a loss.
 *
 * @param hosts the two ends of a pair, or one client; none for the whole cluster
 * @param permanent whether it still failed when the observation ended
 */
public record Outage(List<String> hosts, double seconds, boolean permanent) {
  static final Comparator<Outage> WORST_FIRST =
      Comparator.comparing(Outage::permanent).thenComparingDouble(Outage::seconds).reversed();

  /** The duration as text, such as "1.5 s", or "LOST" if the outage is permanent. */
  public String duration() {
    return permanent ? "LOST" : String.format(Locale.ROOT, "%.1f s", seconds);
  }
}
