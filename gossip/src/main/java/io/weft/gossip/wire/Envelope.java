package io.weft.gossip.wire;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message in a datagram or on a link.
 *
 * @param sender the sender's item; null if the receiver already has it, since the encryption header
 *     or link identifies the sender. Required with {@link Body.Digest} and {@link Body.Delta}
 * @param members updates about other members, including the receiver
 * @param deltas record updates
 * @param users user events and queries
 * @param accusations suspicions in compact form
 */
public record Envelope(
    @Nullable MemberItem sender,
    Body body,
    List<MemberItem> members,
    List<OwnerDelta> deltas,
    List<UserItem> users,
    List<Accusation> accusations) {

  /** Creates an envelope without compact accusations. */
  public Envelope(
      @Nullable MemberItem sender,
      Body body,
      List<MemberItem> members,
      List<OwnerDelta> deltas,
      List<UserItem> users) {
    this(sender, body, members, deltas, users, List.of());
  }

  /** Creates an envelope without user events or queries. */
  public Envelope(
      @Nullable MemberItem sender, Body body, List<MemberItem> members, List<OwnerDelta> deltas) {
    this(sender, body, members, deltas, List.of());
  }

  public Envelope {
    accusations = List.copyOf(accusations);
    users = List.copyOf(users);
    members = List.copyOf(members);
    deltas = List.copyOf(deltas);
  }
}
