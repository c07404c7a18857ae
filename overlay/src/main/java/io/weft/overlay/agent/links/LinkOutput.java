package io.weft.overlay.agent.links;

import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;

/** Writes to a link: a direct one through the transport, a relayed one through the bus. */
public final class LinkOutput {
  /** Relayed links count down from here. The transport's IDs are positive, and -1 means none. */
  public static final long FIRST_RELAYED_ID = -2;

  /** A message for a relayed link. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Send(long linkId, Channel channel, byte[] bytes) implements Signal {}

  /** Closes a relayed link. */
  public record Close(long linkId) implements Signal {}

  private LinkOutput() {}

  static boolean isRelayed(long linkId) {
    return linkId <= FIRST_RELAYED_ID;
  }

  static void send(HostContext context, long linkId, Channel channel, byte[] bytes) {
    if (isRelayed(linkId)) {
      context.bus.publish(new Send(linkId, channel, bytes));
    } else {
      context.out().sendLink(linkId, channel, bytes);
    }
  }

  static void close(HostContext context, long linkId) {
    if (isRelayed(linkId)) {
      context.bus.publish(new Close(linkId));
    } else {
      context.out().closeLink(linkId);
    }
  }
}
