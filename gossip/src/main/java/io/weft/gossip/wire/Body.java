package io.weft.gossip.wire;

import com.google.protobuf.ByteString;
import io.weft.gossip.PeerAddress;
import io.weft.security.identity.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A message's type and arguments. Updates are piggybacked in the {@link Envelope}. */
public sealed interface Body {

  /**
   * A liveness probe.
   *
   * @param target the target's ID prefix (see {@link #mark}); 0 matches any node
   */
  record Ping(long sequence, long target) implements Body {
    /** Creates a ping; a null target matches any node. */
    public static Ping to(@Nullable NodeId target, long sequence) {
      return new Ping(sequence, target == null ? 0 : mark(target));
    }

    /** Returns an ID prefix long enough to detect a misdirected message. */
    public static long mark(NodeId id) {
      return id.prefix();
    }
  }

  /**
   * Acknowledges a direct or indirect probe.
   *
   * @param coordinate the sender's encoded {@link io.weft.gossip.coordinate.Coordinate}; not
   *     validated, and may be empty
   */
  record Ack(long sequence, ByteString coordinate) implements Body {
    /** Creates an ack without a coordinate. */
    public Ack(long sequence) {
      this(sequence, ByteString.EMPTY);
    }
  }

  /** The target of an indirect probe has not responded yet (Lifeguard, section IV-A). */
  record Nack(long sequence) implements Body {}

  /** Requests an indirect probe. */
  record PingRequest(long sequence, NodeId target, PeerAddress address) implements Body {}

  /** Carries only piggybacked updates. */
  record News() implements Body {}

  /**
   * The sender's version of each owner's records.
   *
   * @param complete whether it lists every known owner in the covered buckets
   * @param buckets a bit mask of the covered {@link Summary} buckets
   */
  record Digest(List<OwnerDigest> owners, boolean complete, long buckets) implements Body {
    /** The mask of all buckets. */
    public static final long ALL = -1L;

    public Digest {
      owners = List.copyOf(owners);
    }
  }

  /**
   * Hashes of the sender's state. The receiver continues the exchange for those that differ.
   *
   * @param sums one hash for each of the {@link #BUCKETS}, or only their sum
   */
  record Summary(List<Long> sums) implements Body {
    /** The number of buckets into which member IDs hash. */
    public static final int BUCKETS = 64;

    public Summary {
      sums = List.copyOf(sums);
    }
  }

  /**
   * A reply to a query's originator.
   *
   * @param generation the originator's generation, from the query
   * @param number the query's sequence number
   * @param answer empty unless the kind is {@link Kind#ANSWER}
   */
  record Reply(long generation, long number, Kind kind, ByteString answer) implements Body {
    /** Maximum payload size. */
    public static final int MAX_BYTES = 1_024;

    /** The type of reply. */
    public enum Kind {
      /** The query arrived, and a response may follow. */
      ACK,
      /** The query arrived, and no response will follow. */
      NO_ANSWER,
      /** The response. */
      ANSWER
    }
  }

  /**
   * Lists recent events and queries by sequence number.
   *
   * @param wanted true to request them, false to offer them
   * @param ltime the sender's Lamport time
   */
  record Holdings(List<Held> held, boolean wanted, long ltime) implements Body {
    /** Maximum sequence numbers per message. */
    public static final int MAX_NUMBERS = 4_096;

    public Holdings {
      held = List.copyOf(held);
    }

    /**
     * Sequence numbers of one owner and generation.
     *
     * @param owner the ID prefix; see {@link Ping#mark}
     */
    public record Held(long owner, long generation, List<Long> numbers) {
      public Held {
        numbers = List.copyOf(numbers);
      }
    }
  }

  /**
   * A place in the events that one member sent in one generation.
   *
   * @param position how many events it had sent
   * @param number the highest {@link UserItem#number} among them
   */
  record EventCursor(NodeId owner, long generation, long position, long number) {}

  /** Replicates user events. */
  sealed interface OfEvents extends Body {}

  /** Offers the events up to each head. To their owner, it acknowledges them. */
  record EventOffer(List<EventCursor> heads) implements OfEvents {
    /** Maximum heads per message. */
    public static final int MAX_HEADS = 256;

    public EventOffer {
      heads = List.copyOf(heads);
    }
  }

  /** Acknowledges the events up to the head, and requests later ones. */
  record EventRequest(EventCursor head) implements OfEvents {}

  /**
   * Part of the response to an {@link EventRequest}.
   *
   * @param floor the newest event that is no longer retained
   * @param base the position before the first of {@code events}
   * @param end the last position in the whole response
   */
  record EventBatch(
      EventCursor floor, long floorAgeMillis, long base, long end, List<UserItem> events)
      implements OfEvents {
    public EventBatch {
      events = List.copyOf(events);
    }
  }

  /**
   * Responds to a digest with the envelope's deltas, and requests the changes beyond {@code wants}.
   */
  record Delta(List<OwnerDigest> wants) implements Body {
    public Delta {
      wants = List.copyOf(wants);
    }
  }
}
