package io.weft.gossip.core;

import io.weft.gossip.MemberState;
import io.weft.gossip.wire.Accusation;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Batches the accusations of a mass failure, as Rapid batches its alerts (Suresh et al., 2018).
 *
 * <p>A member item names one accuser, and a datagram holds at most ten items. With a hundred
 * suspects, some members would miss a confirmation and wait for the long timeout. A batch names all
 * accusers of a suspect in a quarter of the space of one item.
 *
 * <p>A batch only repeats what {@link Disseminator} also sends as items, because a receiver skips
 * the suspects and accusers that it does not know yet.
 */
final class AccusationQueue {
  /** Up to this many suspects, member items are fast enough and no batch is sent. */
  static final int MAX_UNBATCHED = 10;

  private record Suspect(NodeId id, Accusation accusation) {}

  /** The accusers gossiped so far, which a later confirmation is added to. */
  private final IdTable<Suspect> suspects = new IdTable<>();

  private final TransmitQueue<Accusation> queue = new TransmitQueue<>();

  /** Set from the start of a mass failure until its last suspicion has ended. */
  private boolean batching;

  boolean isEmpty() {
    return queue.isEmpty();
  }

  /** Observes a member item that is queued for gossip. */
  void onUpdate(MemberItem item) {
    NodeId accuser = item.accuser();
    boolean failed = item.state() == MemberState.FAILED;
    if (accuser == null || !(failed || item.state() == MemberState.SUSPECT)) {
      forget(item.id());
      return;
    }
    batching &= !(suspects.isEmpty() && queue.isEmpty());
    Suspect known = suspects.get(item.id());
    Accusation accusation = withAccuser(known, item, accuser);
    if (failed) {
      suspects.remove(item.id());
    } else {
      suspects.put(item.id(), new Suspect(item.id(), accusation));
    }
    if (!batching && suspects.size() > MAX_UNBATCHED) {
      batching = true;
      suspects.values().forEach(suspect -> queue.put(suspect.id(), suspect.accusation()));
    }
    if (batching && (known == null || !known.accusation().equals(accusation))) {
      queue.put(item.id(), accusation);
    }
  }

  /**
   * Queues the accusations that still lack accusers again. Gossip misses a few of the many pairs of
   * member and suspect, and peers respond to a batch with what its sender has missed.
   */
  void repeatUnconfirmed() {
    if (batching) {
      for (Suspect suspect : suspects.values()) {
        if (!suspect.accusation().isFull() && queue.get(suspect.id()) == null) {
          queue.put(suspect.id(), suspect.accusation());
        }
      }
    }
  }

  private static Accusation withAccuser(@Nullable Suspect known, MemberItem item, NodeId accuser) {
    List<Integer> accusers = new ArrayList<>();
    if (known != null && known.accusation().compareVersion(item) == 0) {
      accusers.addAll(known.accusation().accusers());
    }
    Integer prefix = Accusation.shortPrefix(accuser);
    if (accusers.size() < Accusation.MAX_ACCUSERS && !accusers.contains(prefix)) {
      accusers.add(prefix);
    }
    return new Accusation(item.id().prefix(), item.generation(), item.incarnation(), accusers);
  }

  void forget(NodeId subject) {
    suspects.remove(subject);
    queue.remove(subject);
  }

  /** Adds the least transmitted accusations. A third of the space stays free for other updates. */
  void fill(MessageBuilder draft, @Nullable NodeId receiver, int limit) {
    // A message to a suspect is probably lost, and would use up transmissions.
    if (queue.isEmpty() || (receiver != null && draft.hasPriorityItem(receiver))) {
      return;
    }
    int reservedBytes = draft.remainingBytes() / 3;
    queue.offer(
        limit - limit / 4, // member items carry the same accusations, and responses fill the gaps
        (subject, accusation) ->
            draft.add(accusation, reservedBytes)
                ? TransmitQueue.Result.SENT
                : TransmitQueue.Result.NO_ROOM);
  }
}
