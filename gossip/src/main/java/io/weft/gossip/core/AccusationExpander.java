package io.weft.gossip.core;

import io.weft.gossip.MemberState;
import io.weft.gossip.wire.Accusation;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Turns a batch from a peer's {@link AccusationQueue} back into member items. They pass the same
 * checks as received items, so a batch gives its sender no additional authority.
 *
 * <p>An accusation is skipped if its suspect, incarnation or accusers are unknown here. The
 * sender's member items and anti-entropy cover those.
 */
final class AccusationExpander {
  private final Members members;
  private final Outbox outbox;

  AccusationExpander(Members members, Outbox outbox) {
    this.members = members;
    this.outbox = outbox;
  }

  /** Passes each claim in the batch to {@code merge}, and responds with what the sender lacks. */
  void expand(Step step, MemberEntry sender, List<Accusation> batch, Consumer<MemberItem> merge) {
    List<MemberItem> refutations = new ArrayList<>();
    List<MemberItem> failures = new ArrayList<>();
    for (Accusation accusation : batch) {
      MemberEntry entry = members.index().byPrefix(accusation.suspect(), Long.SIZE);
      boolean aboutSelf = accusation.suspect() == members.self().id().prefix();
      MemberItem known = aboutSelf ? members.self() : entry == null ? null : entry.item;
      if (known == null || known.id().equals(sender.id())) {
        continue;
      }
      int order = accusation.compareVersion(known);
      if (order < 0 && known.state() == MemberState.ALIVE) {
        // As gossip alone, refutations would spread more slowly than batches.
        if (!aboutSelf && UnverifiedMembers.mayAdvertise(step, known)) {
          refutations.add(known);
        }
      } else if (order == 0 && known.state() == MemberState.FAILED) {
        if (!accusation.isFull() && members.self().id().equals(known.accuser())) {
          failures.add(known); // counts as one more accuser
        }
      } else if (order == 0 && (entry == null || needsAccusers(entry))) {
        for (NodeId accuser : accusers(step, sender.id(), accusation)) {
          merge.accept(known.with(MemberState.SUSPECT, accuser));
        }
      }
    }
    if (!refutations.isEmpty() || !failures.isEmpty()) {
      refutations.addAll(failures);
      outbox.announce(step, List.of(sender), refutations);
    }
  }

  private static boolean needsAccusers(MemberEntry entry) {
    Suspicion suspicion = entry.suspicion();
    return entry.present() && (suspicion == null || suspicion.accusers() < Accusation.MAX_ACCUSERS);
  }

  /** The known accusers. From a restricted sender only one, since each would prompt a probe. */
  private List<NodeId> accusers(Step step, NodeId sender, Accusation accusation) {
    boolean restricted = step.out().isRestricted(sender);
    if (restricted && accusation.accusers().contains(Accusation.shortPrefix(sender))) {
      return List.of(sender);
    }
    List<NodeId> known = new ArrayList<>();
    for (int prefix : accusation.accusers()) {
      MemberEntry accuser = members.index().byPrefix((long) prefix << Integer.SIZE, Integer.SIZE);
      if (accuser != null && (known.isEmpty() || !restricted)) {
        known.add(accuser.id());
      }
    }
    return Collections.unmodifiableList(known);
  }
}
