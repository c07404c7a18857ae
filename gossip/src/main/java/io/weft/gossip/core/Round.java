package io.weft.gossip.core;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Selects probe targets in shuffled round-robin order (SWIM, section 4.3).
 */
final class Round {
  /**
   * Smaller rounds keep a fixed order, since shuffling can nearly double the gap between probes.
   */
  private static final int SMALL = 3;

  /**
   * Queue position of a member that must be probed again soon.
   */
  private static final int SOON = 8;

  private final Roster roster;
  private final RandomGenerator random;

  /**
   * The next target is last.
   */
  private final List<MemberEntry> left = new ArrayList<>();

  Round(Roster roster, RandomGenerator random) {
    this.roster = roster;
    this.random = random;
  }

  /**
   * Returns null if no member is present.
   */
  @Nullable MemberEntry next() {
    for (int refills = 0; refills < 2; ) {
      if (left.isEmpty()) {
        refills++;
        refill();
        if (left.isEmpty()) {
          return null;
        }
      }
      MemberEntry entry = left.removeLast();
      entry.inRound = false;
      if (entry.present()) { // also excludes forgotten members
        return entry;
      }
    }
    return null;
  }

  private void refill() {
    left.addAll(roster.present());
    left.forEach(entry -> entry.inRound = true);
    if (left.size() > SMALL) {
      Shuffle.shuffle(left, random);
    } else {
      left.sort(Comparator.comparing(MemberEntry::id));
    }
  }

  /**
   * Inserts a new member at a random position, so that it need not wait for the next round.
   */
  void takeIn(MemberEntry entry) {
    if (!entry.inRound && roster.presentCount() > SMALL) {
      entry.inRound = true;
      left.add(entry);
      Collections.swap(left, random.nextInt(left.size()), left.size() - 1);
    }
  }

  /**
   * Requeues a probed member, since a large cluster's next round is minutes away.
   */
  void soonAgain(MemberEntry entry) {
    if (!entry.inRound && roster.presentCount() > SOON) {
      entry.inRound = true;
      left.add(Math.max(0, left.size() - SOON), entry);
    }
  }
}
