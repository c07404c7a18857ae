package io.weft.simulator.network;

import java.util.ArrayDeque;
import java.util.Deque;

/** A link's two ends, each with its own link ID, and its messages in flight. */
final class SimLink {
  static final int DIALLER = 0;
  static final int ACCEPTOR = 1;

  /** The send buffer per direction, in messages; an overflow closes the link. */
  static final int MAX_IN_FLIGHT = 4_096;

  /** The end-of-stream marker, compared by identity. */
  static final byte[] END = new byte[0];

  final int[] hosts;
  final long[] linkIds;

  /** Each end's process generation, since a link does not survive a restart. */
  final long[] generations;

  final boolean[] open = {false, false};
  final long[] lastArrivalNanos = {0, 0};

  /** Per sender, the deliveries delayed by a partition. */
  final int[] stalled = {0, 0};

  private final Deque<byte[]> fromDialler = new ArrayDeque<>();
  private final Deque<byte[]> fromAcceptor = new ArrayDeque<>();

  /** Counts partitions, to invalidate an earlier one's timer. */
  int cuts;

  boolean cut;

  SimLink(int dialler, int acceptor, long diallerId, long acceptorId, long[] generations) {
    this.hosts = new int[] {dialler, acceptor};
    this.linkIds = new long[] {diallerId, acceptorId};
    this.generations = generations;
  }

  /** An end's undelivered messages, in order. */
  Deque<byte[]> inFlight(int end) {
    return end == DIALLER ? fromDialler : fromAcceptor;
  }
}
