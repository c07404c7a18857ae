package io.weft.simulator.network;

import io.weft.gossip.transport.Channel;
import org.jspecify.annotations.Nullable;

/** Observes all traffic, and must not affect it. */
public interface FabricTap {
  /** A message was sent. The channel is null for a datagram. */
  void sent(int from, int to, @Nullable Channel channel, int bytes);

  /** A message arrived. The channel is null for a datagram. */
  void arrived(int from, int to, @Nullable Channel channel, long tookNanos);
}
