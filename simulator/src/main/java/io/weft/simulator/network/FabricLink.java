package io.weft.simulator.network;

import io.weft.gossip.transport.Channel;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** A link's two ends, each with its own link ID, and its messages in flight. */
final class FabricLink {
  static final int DIALLER = 0;
  static final int ACCEPTOR = 1;

  /** The send buffer per direction; an overflow closes the link. */
  static final int MAX_BYTES_ON_THE_WAY = 4 << 20;

  /** A message, or the end of the stream if the channel is null. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Sent(@Nullable Channel channel, byte[] bytes, int weight, long sentNanos) {
    static final Sent END = new Sent(null, new byte[0], 0, 0);
  }

  final int[] hosts;
  final long[] linkIds;

  /** Each end's process generation, since a link does not survive a restart. */
  final long[] lives;

  final boolean anonymous;
  final boolean[] open = {false, false};
  final long[] lastArrivalNanos = {0, 0};
  final int[] bytesOnTheWay = {0, 0};

  /** When each end last sent a message. */
  final long[] sentNanos = {0, 0};

  /** When each end last received anything. */
  final long[] heardNanos = {0, 0};

  /** Per sender, the deliveries delayed by a partition. */
  final int[] stalled = {0, 0};

  private final Deque<Sent> fromDialler = new ArrayDeque<>();
  private final Deque<Sent> fromAcceptor = new ArrayDeque<>();

  /** A NAT has lost its mapping, so the link never recovers. */
  boolean unmapped;

  boolean cut;
  long cutNanos;

  FabricLink(
      int dialler,
      int acceptor,
      long diallerId,
      long acceptorId,
      long diallerLife,
      long acceptorLife,
      boolean anonymous) {
    this.hosts = new int[] {dialler, acceptor};
    this.linkIds = new long[] {diallerId, acceptorId};
    this.lives = new long[] {diallerLife, acceptorLife};
    this.anonymous = anonymous;
  }

  /** An end's undelivered messages, in order. */
  Deque<Sent> onTheWay(int end) {
    return end == DIALLER ? fromDialler : fromAcceptor;
  }
}
