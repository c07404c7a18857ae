package io.weft.vxlan.user;

/**
 * Adaptive wake-up moderation, like a NIC's interrupt coalescing. A wake-up costs more than a small
 * packet, so a busy queue sleeps briefly and then handles a batch. That slows down clients that
 * wait for each response, so it lasts only while it beats the packet rate sampled without it.
 */
final class Moderation {
  static final long DELAY_NANOS = 200_000;

  private static final int BULK_BYTES = 24 * 1024;
  private static final int MIN_BATCH = 6;
  private static final int MAX_SMALL_BATCHES = 3;
  private static final int TRIAL_TURNS = 8;
  private static final int RESAMPLE_TURNS = 1_024;
  private static final int MIN_SAMPLE_TURNS = 16;
  private static final int MAX_SAMPLE_TURNS = 1_024;

  private boolean active;
  private long sinceNanos;
  private int turns;
  private long packets;
  private int smallBatches;
  private double sampledRate;
  private int sampleTurns = MIN_SAMPLE_TURNS;

  Moderation(long nowNanos) {
    sinceNanos = nowNanos;
  }

  /** How long to sleep before looking for packets. */
  long delayNanos() {
    return active ? DELAY_NANOS : 0;
  }

  /** Records a turn: its packets, and how many bytes of them the kernel had coalesced. */
  void handled(int count, long coalescedBytes, long nowNanos) {
    // Delaying bulk traffic saves no wake-ups, and slows down the small packets beside it.
    int batch = coalescedBytes >= BULK_BYTES ? 1 : count;
    turns++;
    packets += batch;
    double rate = packets / (double) Math.max(1, nowNanos - sinceNanos);
    if (active) {
      smallBatches = batch < MIN_BATCH ? smallBatches + 1 : 0;
      boolean slower = turns >= TRIAL_TURNS && rate < sampledRate;
      if (slower || smallBatches == MAX_SMALL_BATCHES || turns == RESAMPLE_TURNS) {
        sampleTurns =
            turns > TRIAL_TURNS ? MIN_SAMPLE_TURNS : Math.min(MAX_SAMPLE_TURNS, 2 * sampleTurns);
        restart(false, nowNanos);
      }
    } else if (turns >= sampleTurns) {
      sampledRate = rate;
      restart(rate * DELAY_NANOS >= 1, nowNanos);
    }
  }

  private void restart(boolean moderate, long nowNanos) {
    active = moderate;
    sinceNanos = nowNanos;
    turns = 0;
    packets = 0;
    smallBatches = 0;
  }
}
