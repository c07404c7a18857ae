package io.weft.simulator.detector;

import io.weft.simulator.figures.Quantile;
import java.util.Arrays;

/**
 * The result of a run. Byte counts include the encryption, UDP and IPv4 headers.
 *
 * @param suspected suspicions between healthy members
 * @param falsePositives failure events about healthy members
 * @param falsePositivesAtHealthy those raised by healthy members
 * @param viewSizes distinct view sizes among healthy members, sampled each second
 * @param viewChanges mean view changes per healthy member
 * @param outSeconds until every healthy member had removed every faulty one at least once; -1 if
 *     never
 * @param sickInView the fraction of the second half for which faulty members were in healthy views
 * @param sentBytes per member and second, sorted
 * @param receivedBytes per member and second, sorted
 */
@SuppressWarnings("ArrayRecordComponent") // millions of numbers; never compared
public record CutResult(
    long suspected,
    long falsePositives,
    long falsePositivesAtHealthy,
    int viewSizes,
    double viewChanges,
    double outSeconds,
    double sickInView,
    int[] sentBytes,
    int[] receivedBytes) {
  public static double mean(int[] bytes) {
    return Arrays.stream(bytes).average().orElse(0);
  }

  /** The nearest-rank quantile. */
  public static int quantile(int[] ascending, double share) {
    return ascending[Quantile.index(ascending.length, share)];
  }
}
