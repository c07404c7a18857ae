package io.weft.gossip.wire;

import com.google.protobuf.ByteString;
import io.weft.security.identity.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A user event or query in transit, identified by owner, generation and number.
 *
 * @param owner the originating member
 * @param generation the owner's generation when it was sent
 * @param number the owner's sequence number; 0 for an event that is not gossiped
 * @param ltime the owner's Lamport time
 * @param ageMillis a lower bound on its age, which excludes network delay
 * @param asking a query's filter and timeout; null for an event
 */
public record UserItem(
    NodeId owner,
    long generation,
    long number,
    long ltime,
    long ageMillis,
    String name,
    ByteString payload,
    @Nullable Asking asking) {

  /** Maximum name size in UTF-8. */
  public static final int MAX_NAME_BYTES = 128;

  /** Maximum combined size of name, payload and filter, as in serf. */
  public static final int MAX_BYTES = 512;

  /** Maximum encoding overhead per label, except that one label may need an extra byte. */
  private static final int LABEL_FRAME_BYTES = 8;

  /** Older items are never forwarded, and so are invalid. */
  public static final long MAX_AGE_MILLIS = 86_400_000;

  /**
   * A query's timeout and filter.
   *
   * @param nodes the targets' ID prefixes (see {@link Body.Ping#mark}); empty matches all
   * @param labels labels that a target must have
   */
  public record Asking(long timeoutMillis, List<Long> nodes, SortedMap<String, String> labels) {
    public Asking {
      nodes = List.copyOf(nodes);
      labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    /** Whether the filter matches a member. */
    public boolean meets(NodeId id, SortedMap<String, String> itsLabels) {
      return (nodes.isEmpty() || nodes.contains(Body.Ping.mark(id)))
          && itsLabels.entrySet().containsAll(labels.entrySet());
    }
  }

  /** Returns a copy with the given age. */
  public UserItem aged(long newAgeMillis) {
    return new UserItem(owner, generation, number, ltime, newAgeMillis, name, payload, asking);
  }

  /**
   * Returns the size that counts against {@link #MAX_BYTES}: the name, the payload, 8 bytes per
   * node, and each label's text plus 8 bytes, so that many short labels cannot overflow a message.
   */
  public static int bytes(String name, int payloadBytes, @Nullable Asking asking) {
    int sum = utf8(name) + payloadBytes;
    if (asking != null) {
      sum += Long.BYTES * asking.nodes().size();
      for (var label : asking.labels().entrySet()) {
        sum += LABEL_FRAME_BYTES + utf8(label.getKey()) + utf8(label.getValue());
      }
    }
    return sum;
  }

  /** A name has 1 to {@link #MAX_NAME_BYTES} bytes and no control characters. */
  public static boolean isName(String name) {
    int bytes = utf8(name);
    return bytes > 0
        && bytes <= MAX_NAME_BYTES
        && name.codePoints().noneMatch(Character::isISOControl);
  }

  private static int utf8(String text) {
    return text.getBytes(java.nio.charset.StandardCharsets.UTF_8).length;
  }
}
