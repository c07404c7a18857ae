package io.weft.gossip.core;

import io.weft.gossip.wire.MemberItem;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Urgent work that the member table queues for the prober.
 */
final class Tips {
  static final int MAX_SUSPECTS = 256;

  static final int MAX_ACCUSATIONS = 256;

  private final Agenda agenda;
  private final Deque<MemberItem> accusations = new ArrayDeque<>();
  private final Deque<MemberEntry> suspects = new ArrayDeque<>();
  private final Deque<MemberEntry> arrivals = new ArrayDeque<>();

  Tips(Agenda agenda) {
    this.agenda = agenda;
  }

  /**
   * Forwards an accusation to its apparently live subject, so that it can refute.
   */
  void accuse(MemberItem item) {
    if (accusations.size() < MAX_ACCUSATIONS) {
      accusations.addLast(item);
      agenda.tips++;
    }
  }

  /**
   * Requests a probe of a member that a peer suspects.
   */
  void suspect(MemberEntry entry) {
    if (suspects.size() < MAX_SUSPECTS) {
      suspects.addLast(entry);
      agenda.tips++;
    }
  }

  /**
   * Adds a new or returning member to the current probe round.
   */
  void arrived(MemberEntry entry) {
    arrivals.addLast(entry);
    agenda.tips++;
  }

  @Nullable MemberEntry nextArrival() {
    MemberEntry next = arrivals.pollFirst();
    agenda.tips -= next == null ? 0 : 1;
    return next;
  }

  @Nullable MemberItem nextAccusation() {
    MemberItem next = accusations.pollFirst();
    agenda.tips -= next == null ? 0 : 1;
    return next;
  }

  @Nullable MemberEntry nextSuspect() {
    MemberEntry next = suspects.pollFirst();
    agenda.tips -= next == null ? 0 : 1;
    return next;
  }
}
