package io.weft.simulator.whatif;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One row of the analysis.
 *
 * @param verdict outage (something stays down), unknown, recovers or unaffected
 * @param error why there is no impact
 */
public record Prediction(
    Loss loss, String verdict, @Nullable Impact impact, @Nullable String error) {
  public static final String OUTAGE = "outage";
  public static final String UNKNOWN = "unknown";
  static final String RECOVERS = "recovers";
  static final String UNAFFECTED = "unaffected";
  private static final List<String> VERDICTS = List.of(OUTAGE, UNKNOWN, RECOVERS, UNAFFECTED);

  static final Comparator<Prediction> WORST_FIRST =
      Comparator.comparingInt((Prediction row) -> VERDICTS.indexOf(row.verdict))
          .thenComparing((a, b) ->
              a.impact == null || b.impact == null
                  ? 0
                  : Impact.WORST_FIRST.compare(a.impact, b.impact));

  static Prediction of(Loss loss, Impact impact) {
    String verdict =
        impact
            .outages()
            .min(Outage.WORST_FIRST)
            .map(worst -> worst.permanent() ? OUTAGE : RECOVERS)
            .orElse(UNAFFECTED);
    return new Prediction(loss, verdict, impact, null);
  }

  public static Prediction unknown(Loss loss, String error) {
    return new Prediction(loss, UNKNOWN, null, error);
  }

  /** A copy of this prediction for another loss of the same hosts. */
  public Prediction about(Loss other) {
    return new Prediction(other, verdict, impact, error);
  }
}
