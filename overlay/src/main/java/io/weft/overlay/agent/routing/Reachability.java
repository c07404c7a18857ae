package io.weft.overlay.agent.routing;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.proto.ReachabilityRecord;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How a host differs from one that reaches everybody and relays for everybody. Peers are named by
 * {@link NodeId#prefix}.
 *
 * @param natAddress the address of its NAT as peers see it; empty if there is none
 * @param linked peers through which it can be reached
 * @param unreachable live peers to which it cannot get a direct link
 * @param natUnconfirmed whether only workers have reported the NAT
 * @param address a signed copy of its member address, which a worker can forge; null without
 *     workers
 */
public record Reachability(
    boolean relay,
    ByteString natAddress,
    boolean udpBlocked,
    List<Long> linked,
    List<Long> unreachable,
    boolean natUnconfirmed,
    @Nullable PeerAddress address) {
  /** The key of the reachability record in gossip. */
  public static final String KEY = "reach";

  /** The maximum length of each list. */
  public static final int MAX_LISTED = 32;

  /** Applies to a host that publishes nothing. */
  public static final Reachability DEFAULT =
      new Reachability(true, ByteString.EMPTY, false, List.of(), List.of());

  public Reachability {
    linked = linked.stream().limit(MAX_LISTED).toList();
    unreachable = unreachable.stream().limit(MAX_LISTED).toList();
  }

  public Reachability(
      boolean relay,
      ByteString natAddress,
      boolean udpBlocked,
      List<Long> linked,
      List<Long> unreachable) {
    this(relay, natAddress, udpBlocked, linked, unreachable, false, null);
  }

  public boolean behindNat() {
    return !natAddress.isEmpty();
  }

  public byte[] encode() {
    return ReachabilityRecord.newBuilder()
        .setDeclinesRelay(!relay)
        .setNatAddress(natAddress)
        .setUdpBlocked(udpBlocked)
        .setNatUnconfirmed(natUnconfirmed)
        .setAddress(Objects.toString(address, ""))
        .addAllLinked(linked)
        .addAllUnreachable(unreachable)
        .build()
        .toByteArray();
  }

  /** A malformed record counts as none. */
  static Reachability decode(byte[] bytes) {
    try {
      ReachabilityRecord record = ReachabilityRecord.parseFrom(bytes);
      return new Reachability(
          !record.getDeclinesRelay(),
          record.getNatAddress(),
          record.getUdpBlocked(),
          record.getLinkedList(),
          record.getUnreachableList(),
          record.getNatUnconfirmed(),
          record.getAddress().isEmpty() ? null : PeerAddress.parse(record.getAddress()));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      return DEFAULT;
    }
  }
}
