package io.weft.gossip.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.Query;
import io.weft.gossip.QueryFilter;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.UserItem;
import io.weft.security.identity.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An input to {@link GossipCore}. */
@SuppressWarnings("ArrayRecordComponent") // never compared or modified
public sealed interface GossipInput {

  /** Maximum size of a record key in UTF-8. */
  int MAX_KEY_BYTES = 256;

  /** Maximum size of a record value. */
  int MAX_VALUE_BYTES = 65_536;

  /** Maximum number of labels per member. */
  int MAX_LABELS = 64;

  /** Maximum size of a label's key or value in UTF-8. */
  int MAX_LABEL_BYTES = 256;

  /** Maximum query timeout. */
  long MAX_QUERY_MILLIS = 60_000;

  /** The core's deadline has passed. Early or duplicate timers are harmless. */
  record Timer() implements GossipInput {}

  /**
   * A decrypted datagram. Malformed ones are counted and dropped.
   *
   * @param sender the node that encrypted it; must match the sender named in the message
   */
  record DatagramReceived(PeerAddress from, NodeId sender, byte[] payload) implements GossipInput {}

  /** An authenticated link to the peer opened. */
  record LinkUp(NodeId peer) implements GossipInput {}

  /** The link to the peer closed. */
  record LinkDown(NodeId peer, String cause) implements GossipInput {}

  /** The peer's host refused a connection. Just after {@link LinkDown}, this suggests an exit. */
  record LinkRefused(NodeId peer) implements GossipInput {}

  /** A message on a link's gossip channel. */
  record LinkMessage(NodeId peer, byte[] payload) implements GossipInput {}

  /** Adds seeds. Each is retried indefinitely while no live member has its address. */
  record Join(List<PeerAddress> seeds) implements GossipInput {
    public Join {
      seeds = List.copyOf(seeds);
    }
  }

  /** Leaves gracefully. After {@link GossipEvent.LeaveComplete}, the core ignores all input. */
  record Leave() implements GossipInput {}

  /** Marks a failed member as left, cluster-wide. A live member refutes this. */
  record ForceLeave(NodeId peer) implements GossipInput {}

  /**
   * Starts a new generation and republishes all records. Needed if peers may have forgotten the
   * current generation as departed, because they then ignore it.
   */
  record BeginAnew() implements GossipInput {}

  /** Writes a local record. Keys that begin with '@' are reserved. */
  record PutRecord(String key, byte[] value) implements GossipInput {
    public PutRecord {
      checkKey(key);
      if (value.length > MAX_VALUE_BYTES) {
        throw new IllegalArgumentException(
            "the value of record '"
                + key
                + "' has "
                + value.length
                + " bytes; at most "
                + MAX_VALUE_BYTES);
      }
      value = value.clone();
    }
  }

  /** Deletes a local record if it exists. */
  record RemoveRecord(String key) implements GossipInput {
    public RemoveRecord {
      checkKey(key);
    }
  }

  /** Replaces this node's labels. */
  record SetLabels(SortedMap<String, String> labels) implements GossipInput {
    public SetLabels {
      if (labels.size() > MAX_LABELS) {
        throw new IllegalArgumentException(labels.size() + " labels; at most " + MAX_LABELS);
      }
      labels.forEach((key, value) -> {
        if (Math.max(key.getBytes(UTF_8).length, value.getBytes(UTF_8).length) > MAX_LABEL_BYTES) {
          throw new IllegalArgumentException(
              "label '%.40s' is too long: its key and its value have at most %d bytes each"
                  .formatted(key, MAX_LABEL_BYTES));
        }
      });
      labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }
  }

  /**
   * Broadcasts a user event to the current members. Results in {@link GossipEvent.Fired} or {@link
   * GossipEvent.NotFired}.
   *
   * @param ticket the caller's correlation ID
   * @param name 1 to 128 bytes of UTF-8 without control characters; at most 512 bytes together with
   *     the payload
   */
  record FireEvent(long ticket, String name, byte[] payload) implements GossipInput {
    public FireEvent {
      checkUserItem("event", name, payload, null);
      payload = payload.clone();
    }
  }

  /**
   * Sends a query. Results in {@link GossipEvent.QueryEnded} or {@link GossipEvent.NotFired}.
   *
   * @param ticket the caller's correlation ID
   * @param name as for an event; at most 512 bytes together with the payload and filter (8 bytes
   *     per node, and 8 of overhead per label)
   * @param timeoutMillis at most {@link #MAX_QUERY_MILLIS}; 0 for a default based on cluster size
   */
  record Ask(long ticket, String name, byte[] payload, QueryFilter whom, long timeoutMillis)
      implements GossipInput {
    public Ask {
      if (timeoutMillis < 0 || timeoutMillis > MAX_QUERY_MILLIS) {
        throw new IllegalArgumentException(
            "the query timeout must be 1 to "
                + MAX_QUERY_MILLIS
                + " ms, or 0 for the default, not "
                + timeoutMillis);
      }
      List<Long> marks = Collections.nCopies(whom.nodes().size(), 0L);
      checkUserItem("query", name, payload, new UserItem.Asking(1, marks, whom.labels()));
      payload = payload.clone();
    }
  }

  /**
   * Replies to a {@link GossipEvent.QuerySeen}: at most one acknowledgement, then a final reply
   * with or without a payload.
   */
  record Answer(Query query, Body.Reply.Kind kind, byte @Nullable [] answer)
      implements GossipInput {
    public Answer {
      if (answer != null && answer.length > Body.Reply.MAX_BYTES) {
        throw new IllegalArgumentException(
            "the response to query '"
                + query.name()
                + "' has "
                + answer.length
                + " bytes; at most "
                + Body.Reply.MAX_BYTES);
      }
    }

    /** Acknowledges receipt; a response may follow. */
    public static Answer acknowledges(Query query) {
      return new Answer(query, Body.Reply.Kind.ACK, null);
    }

    /** Creates the final reply; a null payload means no response. */
    public static Answer of(Query query, byte @Nullable [] answer) {
      return new Answer(
          query,
          answer == null ? Body.Reply.Kind.NO_ANSWER : Body.Reply.Kind.ANSWER,
          answer == null ? null : answer.clone());
    }
  }

  /** This node's advertised address changed. */
  record AddressChanged(PeerAddress address) implements GossipInput {}

  private static void checkUserItem(
      String what, String name, byte[] payload, UserItem.@Nullable Asking asking) {
    if (!UserItem.isName(name)) {
      throw new IllegalArgumentException(
          "the name of "
              + (what.equals("event") ? "an event" : "a query")
              + " must have 1 to "
              + UserItem.MAX_NAME_BYTES
              + " bytes and no control characters");
    }
    int bytes = UserItem.bytes(name, payload.length, asking);
    if (bytes > UserItem.MAX_BYTES) {
      throw new IllegalArgumentException(
          what
              + " '"
              + name
              + "' has "
              + bytes
              + " bytes of "
              + (asking == null ? "name and payload" : "name, payload and filter")
              + "; at most "
              + UserItem.MAX_BYTES
              + " are allowed");
    }
  }

  private static void checkKey(String key) {
    int length = key.getBytes(UTF_8).length;
    if (length == 0 || length > MAX_KEY_BYTES || key.charAt(0) == '@') {
      throw new IllegalArgumentException(
          "record key '"
              + key
              + "' must have 1.."
              + MAX_KEY_BYTES
              + " bytes and not begin with '@'");
    }
  }
}
