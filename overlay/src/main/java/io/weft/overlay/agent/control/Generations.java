package io.weft.overlay.agent.control;

/**
 * Chooses the generation of a start. Peers order a host's records, events and incarnations by
 * generation first, so each start needs a higher one (INV-MEM-3, INV-SYN-1). The wall clock alone
 * can go back, and the stored value alone is stale after a start that could not write to its disk.
 *
 * <p>A full disk refuses writes, but still lets a file be deleted. So each saved start sets aside
 * {@link #SPARES} spare generations, and a start that cannot save records itself by deleting one.
 * Only when that fails too does the order of two starts depend on the clock.
 */
public final class Generations {
  /** How many starts in a row can do without a write. */
  public static final int SPARES = 16;

  /**
   * The generations reserved for each run of the agent. A host starts a new one without writing to
   * disk when peers consider it permanently gone, or report records that it never wrote.
   */
  private static final long RESERVED = 10_000;

  /** The clock orders unsaved starts while it is at most this far behind the stored generation. */
  private static final long WINDOW_MILLIS = 300_000;

  /**
   * The wall time per generation while the stored generation is ahead. Generations then advance
   * much more slowly than the clock, so the clock catches up.
   */
  private static final long TICK_MILLIS = 100;

  private Generations() {}

  /** The lowest generation that a run which started at {@code start} does not use. */
  public static long afterRun(long start) {
    return start == 0 ? 1 : start + RESERVED;
  }

  /** The generation of the last start, if this many spares were used after {@code saved}. */
  public static long spare(long saved, int used) {
    return saved + used * RESERVED;
  }

  /**
   * Returns the wall clock, unless the stored generation is close to it or ahead, as it is after
   * quick restarts. The result then still advances with the clock, so two starts that read the same
   * stored value differ.
   *
   * @param stored the last recorded generation; 0 for none
   */
  public static long next(long stored, long wallMillis) {
    if (stored == 0) {
      return wallMillis;
    }
    long ticks =
        Math.floorMod(wallMillis - stored + WINDOW_MILLIS, 2 * WINDOW_MILLIS) / TICK_MILLIS;
    return Math.max(afterRun(stored) + ticks, wallMillis);
  }
}
