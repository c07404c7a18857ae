package io.weft.gossip.core;

import com.google.protobuf.ByteString;
import io.weft.gossip.wire.Accusation;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.GossipCodec;
import io.weft.gossip.wire.MemberItem;
import io.weft.gossip.wire.OwnerDelta;
import io.weft.gossip.wire.OwnerDigest;
import io.weft.gossip.wire.UserItem;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds a message within a byte budget (INV-SYN-3). */
final class MessageBuilder {
  /** Upper bound on the overhead of a digest list. */
  private static final int LIST_BYTES = 12;

  private final GossipCodec codec;
  private final @Nullable MemberItem sender;
  private final Body frame;
  private final int budgetBytes;

  /** Computed lazily, since most messages carry no updates. */
  private int bytes = -1;

  private @Nullable NodeId first;
  private @Nullable UserItem firstUser;

  // Allocated lazily.
  private List<ByteString> members = List.of();
  private List<ByteString> deltas = List.of();
  private List<ByteString> users = List.of();
  private List<OwnerDigest> digests = List.of();
  private List<Accusation> accusations = List.of();

  MessageBuilder(GossipCodec codec, @Nullable MemberItem sender, Body frame, int budgetBytes) {
    this.codec = codec;
    this.sender = sender;
    this.budgetBytes = budgetBytes;
    this.frame = frame;
  }

  int remainingBytes() {
    if (bytes < 0) {
      bytes = codec.sizeOf(sender, frame) + LIST_BYTES;
    }
    return budgetBytes - bytes;
  }

  /** Whether the sender's item and the body alone exceed the budget. */
  boolean overflows() {
    return codec.sizeOf(sender, frame) > budgetBytes;
  }

  boolean add(MemberItem item) {
    ByteString encoded = codec.encode(item);
    if (!reserve(GossipCodec.sizeOf(encoded))) {
      return false;
    }
    members = with(members, encoded);
    return true;
  }

  /** Adds a priority item, which suppresses queued updates about the same member. */
  void addFirst(MemberItem item) {
    // It is about the receiver, which does not need its own attestation.
    if (add(item) || add(item.attested(null))) {
      first = item.id();
    }
  }

  /** Adds the accusation if that leaves {@code reservedBytes} free. */
  boolean add(Accusation accusation, int reservedBytes) {
    int size =
        GossipCodec.sizeOf(accusation) + (accusations.isEmpty() ? GossipCodec.BATCH_BYTES : 0);
    if (accusations.size() == Accusation.MAX_PER_MESSAGE
        || size > remainingBytes() - reservedBytes) {
      return false;
    }
    bytes += size;
    accusations = with(accusations, accusation);
    return true;
  }

  boolean add(OwnerDelta delta) {
    ByteString encoded = codec.encode(delta);
    if (!reserve(GossipCodec.sizeOf(encoded))) {
      return false;
    }
    deltas = with(deltas, encoded);
    return true;
  }

  boolean add(UserItem item) {
    ByteString encoded = codec.encode(item);
    if (!reserve(GossipCodec.sizeOf(encoded))) {
      return false;
    }
    users = with(users, encoded);
    firstUser = firstUser == null ? item : firstUser;
    return true;
  }

  /** Whether this was the first user item added, possibly ahead of the updates. */
  boolean startsWith(UserItem item) {
    return firstUser != null
        && firstUser.number() == item.number()
        && firstUser.generation() == item.generation()
        && firstUser.owner().equals(item.owner());
  }

  boolean add(OwnerDigest digest) {
    if (!reserve(GossipCodec.sizeOf(digest))) {
      return false;
    }
    digests = with(digests, digest);
    return true;
  }

  /** Reserves space for as many entries as fit, and returns them for the body. */
  List<Body.Holdings.Held> fitting(List<Body.Holdings.Held> all) {
    List<Body.Holdings.Held> fitting = new ArrayList<>();
    int numbers = 0;
    for (Body.Holdings.Held held : all) {
      int most = Math.min(held.numbers().size(), Body.Holdings.MAX_NUMBERS - numbers);
      Body.Holdings.Held some = firstOf(held, most);
      while (!some.numbers().isEmpty() && !reserve(GossipCodec.sizeOf(some))) {
        some = firstOf(held, some.numbers().size() / 2);
      }
      if (!some.numbers().isEmpty()) {
        numbers += some.numbers().size();
        fitting.add(some);
      }
    }
    return fitting;
  }

  private static Body.Holdings.Held firstOf(Body.Holdings.Held held, int count) {
    return new Body.Holdings.Held(
        held.owner(), held.generation(), held.numbers().subList(0, count));
  }

  /** Whether the item would fit an otherwise empty message. */
  boolean mayFit(UserItem item, int frameBytes) {
    return GossipCodec.sizeOf(codec.encode(item)) <= budgetBytes - frameBytes;
  }

  private static <T> List<T> with(List<T> list, T item) {
    List<T> grown = list.isEmpty() ? new ArrayList<>() : list;
    grown.add(item);
    return grown;
  }

  private boolean reserve(int more) {
    if (more > remainingBytes()) {
      return false;
    }
    bytes += more;
    return true;
  }

  /** Whether the priority item is about this member. */
  boolean hasPriorityItem(NodeId id) {
    return id.equals(first);
  }

  boolean isEmpty() {
    return members.isEmpty()
        && deltas.isEmpty()
        && users.isEmpty()
        && digests.isEmpty()
        && accusations.isEmpty();
  }

  List<OwnerDigest> digests() {
    return digests;
  }

  byte[] encode(Body body) {
    byte[] encoded = codec.encode(sender, members, deltas, users, accusations, body);
    if (encoded.length > budgetBytes) {
      throw new IllegalStateException(
          "a message of " + encoded.length + " bytes exceeds its budget of " + budgetBytes);
    }
    return encoded;
  }
}
