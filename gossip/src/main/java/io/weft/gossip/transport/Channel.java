package io.weft.gossip.transport;

import io.weft.security.PublicApi;
import org.jspecify.annotations.Nullable;

/** The protocols multiplexed on a link. Messages are ordered across all its channels. */
@PublicApi
public enum Channel {
  GOSSIP(1),
  RAFT(2),
  REGISTRY(3),
  TUNNEL(4),
  /** The only channel open to a peer without a certificate. */
  JOIN(5),
  /** Control traffic that members forward for each other. */
  RELAY(6),
  /** ESP packets, where UDP is blocked. */
  FRAMES(7),
  /** Direct requests between embedded members. */
  REQUEST(8);

  private final int code;

  Channel(int code) {
    this.code = code;
  }

  /** The number on the wire. */
  public int code() {
    return code;
  }

  /** Returns null for an unknown code, which a newer peer may send. */
  public static @Nullable Channel ofCode(int code) {
    return switch (code) {
      case 1 -> GOSSIP;
      case 2 -> RAFT;
      case 3 -> REGISTRY;
      case 4 -> TUNNEL;
      case 5 -> JOIN;
      case 6 -> RELAY;
      case 7 -> FRAMES;
      case 8 -> REQUEST;
      default -> null;
    };
  }
}
