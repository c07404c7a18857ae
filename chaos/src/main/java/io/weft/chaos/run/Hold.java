package io.weft.chaos.run;

import io.weft.chaos.workload.Workload;
import java.util.random.RandomGenerator;

/** How long a round's faults last once verified, in milliseconds. */
public record Hold(long leastMillis, long mostMillis) {
  /** The default hold time, which is too short for a failure to be declared. */
  public static final Hold SHORT = new Hold(0, 1_500);

  /** The default, from too short to detect to long enough for every host to detect. */
  public static Hold of(Workload workload, int hosts) {
    return new Hold(1_000, workload.holdMillis(hosts));
  }

  /**
   * Chooses a round's hold time. The first round gets the maximum, so that even a single round
   * tests it.
   */
  long draw(int round, RandomGenerator random) {
    return round == 1 ? mostMillis : random.nextLong(leastMillis, mostMillis + 1);
  }

  /** This range in command-line syntax. */
  public String text() {
    return text(leastMillis) + ".." + text(mostMillis);
  }

  /** Formats a duration in command-line syntax. */
  public static String text(long millis) {
    return millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
  }
}
