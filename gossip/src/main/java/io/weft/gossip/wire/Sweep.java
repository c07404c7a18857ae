package io.weft.gossip.wire;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Conveys deletions whose tombstones were collected before the receiver saw them.
 *
 * @param live the live versions at or below the delta's base; the receiver drops any that are
 *     neither listed nor in the delta. Null if all its records up to the base are still live
 */
public record Sweep(@Nullable List<Long> live) {
  /** Deletes nothing. */
  public static final Sweep NOTHING = new Sweep(null);

  public Sweep {
    live = live == null ? null : List.copyOf(live);
  }
}
