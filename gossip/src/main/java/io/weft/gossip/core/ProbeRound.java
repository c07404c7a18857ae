package io.weft.gossip.core;

import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Selects probe targets in round-robin order (SWIM, section 4.3). If members shuffle their rounds
 * independently, a failed member can go unprobed for several intervals. Members with a wall clock
 * therefore take turns, so that each member is probed once in every interval.
 */
final class ProbeRound {
  /**
   * Rounds of up to this many members keep a fixed order, since shuffling can nearly double the gap
   * between probes.
   */
  private static final int SMALL = 3;

  /** Queue position of a member that must be probed again soon. */
  private static final int SOON = 8;

  private final Members members;
  private final MemberIndex index;
  private final long intervalMillis;
  private final RandomGenerator random;

  /** The next target is last. */
  private final List<MemberEntry> remaining = new ArrayList<>();

  ProbeRound(Members members, long intervalMillis, RandomGenerator random) {
    this.members = members;
    this.index = members.index();
    this.intervalMillis = intervalMillis;
    this.random = random;
  }

  /** Returns null if no member is present. */
  @Nullable MemberEntry next(Step step) {
    for (int refills = 0; refills < 2; ) {
      if (remaining.isEmpty()) {
        refills++;
        refill(step);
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

  private void refill(Step step) {
    remaining.addAll(index.present());
    remaining.forEach(entry -> entry.inRound = true);
    if (remaining.size() <= SMALL) {
      remaining.sort(Comparator.comparing(MemberEntry::id));
    } else {
      step.out()
          .wallMillis()
          .ifPresentOrElse(this::takeTurns, () -> Shuffle.shuffle(remaining, random));
    }
  }

  /**
   * Orders the round so that, in any one interval, all members probe the member at the same
   * distance from themselves on the ring of IDs. A wrong clock or view only shifts this round.
   */
  private void takeTurns(long wallMillis) {
    NodeId self = members.self().id();
    remaining.sort(Comparator.comparing(MemberEntry::id));
    long before = remaining.stream().filter(entry -> entry.id().compareTo(self) < 0).count();
    Collections.rotate(
        remaining, -Math.floorMod(before + wallMillis / intervalMillis, remaining.size()));
    Collections.reverse(remaining);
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
