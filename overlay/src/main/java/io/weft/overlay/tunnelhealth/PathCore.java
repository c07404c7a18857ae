package io.weft.overlay.tunnelhealth;

import io.weft.linux.ip.AddressOrder;
import java.net.InetAddress;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Determines whether each tunnel carries frames, and up to what size. It is single-threaded and has
 * no clock or I/O.
 *
 * <p>An idle tunnel costs a probe every {@link Pace#IDLE_NANOS}, each third of them of full size. A
 * probe that is not answered begins a trial, and only trials lead to another state (see {@link
 * PeerPath}).
 */
public final class PathCore {
  private final RandomGenerator random;
  private final TreeMap<InetAddress, PeerPath> paths = new TreeMap<>(AddressOrder.BY_OCTETS);

  /**
   * Creates a core without peers.
   *
   * @param random generates probe numbers, so that only a probe's receiver can answer it
   */
  public PathCore(RandomGenerator random) {
    this.random = random;
  }

  /**
   * Handles one input. Deadlines are processed only on {@link PathInput.Timer}, so that after a
   * process pause, queued responses are handled before any peer counts as silent.
   */
  public void step(long nowNanos, PathInput input, PathEffects out) {
    switch (input) {
      case PathInput.Peers peers -> peers(nowNanos, peers.all(), peers.stretch(), out);
      case PathInput.Packet packet -> packet(nowNanos, packet, out);
      case PathInput.Active active -> {
        PeerPath path = paths.get(active.peer());
        if (path != null) {
          path.active(nowNanos);
        }
      }
      case PathInput.Timer timer -> {
        for (PeerPath path : paths.values()) {
          path.runDue(nowNanos, out);
        }
      }
    }
  }

  private void peers(long now, List<WatchedPeer> all, int stretch, PathEffects out) {
    TreeSet<InetAddress> present = new TreeSet<>(AddressOrder.BY_OCTETS);
    Pace pace = Pace.of(all.size(), stretch);
    for (WatchedPeer peer : all) {
      present.add(peer.address());
      PeerPath known = paths.get(peer.address());
      if (known == null || !known.peer().id().equals(peer.id())) {
        known = new PeerPath(peer, random);
        paths.put(peer.address(), known);
      }
      known.update(now, peer, pace, out);
    }
    paths.keySet().retainAll(present);
  }

  private void packet(long now, PathInput.Packet packet, PathEffects out) {
    PeerPath path = paths.get(packet.from());
    ProbePacket read = ProbePacket.read(packet.bytes());
    if (path == null || read == null) {
      return;
    }
    if (read.answer()) {
      path.answered(now, read, out);
    } else {
      path.heard(now);
      out.send(packet.from(), ProbePacket.answerTo(read));
    }
  }

  /** When the next {@link PathInput.Timer} is due. */
  public long nextDeadlineNanos() {
    long next = Long.MAX_VALUE;
    for (PeerPath path : paths.values()) {
      next = Math.min(next, path.dueNanos());
    }
    return next;
  }

  /** The status of each peer's path, ordered by address. */
  public List<PathStatus> statuses() {
    return paths.values().stream().map(PeerPath::status).toList();
  }
}
