package io.weft.gossip.core;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Selects probe targets in shuffled round-robin order (SWIM, section 4.3). */
final class ProbeRound {
  /**
   * Rounds of up to this many members keep a fixed order, since shuffling can nearly double the gap
   * between probes.
   */
  private static final int SMALL = 3;

  /** Queue position of a member that must be probed again soon. */
  private static final int SOON = 8;

  private final MemberIndex index;
  private final RandomGenerator random;

  /** The next target is last. */
  private final List<MemberEntry> remaining = new ArrayList<>();

  ProbeRound(MemberIndex index, RandomGenerator random) {
    this.index = index;
    this.random = random;
  }

  /** Returns null if no member is present. */
  @Nullable MemberEntry next() {
    for (int refills = 0; refills < 2; ) {
      if (remaining.isEmpty()) {
        refills++;
        refill();
        if (remaining.isEmpty()) {
          return null;
        }
      }
      MemberEntry entry = remaining.removeLast();
      entry.inRound = false;
      if (entry.present()) { // also excludes forgotten members
        return entry;
      }
    }
    return null;
  }

  private void refill() {
    remaining.addAll(index.present());
    remaining.forEach(entry -> entry.inRound = true);
    if (remaining.size() > SMALL) {
      Shuffle.shuffle(remaining, random);
    } else {
      remaining.sort(Comparator.comparing(MemberEntry::id));
    }
  }

  /** Inserts a new member at a random position, so that it need not wait for the next round. */
  void insert(MemberEntry entry) {
    if (!entry.inRound && index.presentCount() > SMALL) {
      entry.inRound = true;
      remaining.add(entry);
      Collections.swap(remaining, random.nextInt(remaining.size()), remaining.size() - 1);
    }
  }

  /** Requeues a probed member, since a large cluster's next round is minutes away. */
  void requeue(MemberEntry entry) {
    if (!entry.inRound && index.presentCount() > SOON) {
      entry.inRound = true;
      remaining.add(Math.max(0, remaining.size() - SOON), entry);
    }
  }
}
