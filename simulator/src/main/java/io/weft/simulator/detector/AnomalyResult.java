package io.weft.simulator.detector;

import java.util.List;

/**
 * The result of a run.
 *
 * @param falsePositives failure events about healthy members
 * @param falsePositivesAtHealthy those raised by healthy members
 * @param firstNanos time to first detection, for each member detected during its first anomaly
 * @param fullNanos likewise, the time until all healthy members detected it
 * @param sick the number of faulty members
 * @param datagrams datagrams sent
 * @param datagramBytes their total size
 */
public record AnomalyResult(
    long falsePositives,
    long falsePositivesAtHealthy,
    List<Long> firstNanos,
    List<Long> fullNanos,
    long sick,
    long datagrams,
    long datagramBytes) {
  public AnomalyResult {
    firstNanos = List.copyOf(firstNanos);
    fullNanos = List.copyOf(fullNanos);
  }
}
