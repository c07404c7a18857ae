package io.weft.overlay.agent.tunnels;

import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Holds a key exchange message that follows a new association until the data plane has applied it.
 * Otherwise the peer could send on it too early, or drop the previous one while this host still
 * uses it (INV-SEC-3).
 */
final class HeldMessages {
  /** The limit on held messages. Older messages are dropped; the key exchange repeats them. */
  private static final int MAX_HELD = 1024;

  /** Stands for a version that is not known yet: plans without new keys take versions too. */
  private static final long NEXT_PLAN = Long.MAX_VALUE;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Held(long planVersion, NodeId peer, byte[] payload) {
    Held until(long version) {
      return new Held(version, peer, payload);
    }
  }

  private final Predicate<NodeId> keysPending;
  private final BiConsumer<NodeId, byte[]> link;
  private final List<Held> held = new ArrayList<>();
  private boolean unplannedKeys;
  private long plannedVersion;
  private long appliedVersion;

  HeldMessages(Predicate<NodeId> keysPending, BiConsumer<NodeId, byte[]> link) {
    this.keysPending = keysPending;
    this.link = link;
  }

  void send(NodeId peer, byte[] payload) {
    if (!unplannedKeys && held.isEmpty() && !keysPending.test(peer)) {
      link.accept(peer, payload);
      return;
    }
    if (held.size() >= MAX_HELD) {
      held.removeFirst();
    }
    held.add(new Held(unplannedKeys ? NEXT_PLAN : plannedVersion, peer, payload));
    release(); // earlier messages may only be waiting for other peers' keys
  }

  /** Later messages wait for the next plan. */
  void inboundInstalled() {
    unplannedKeys = true;
  }

  /** This peer's held messages also wait for the next plan. */
  void outboundInstalled(NodeId peer) {
    held.replaceAll(h -> h.peer().equals(peer) ? h.until(NEXT_PLAN) : h);
    unplannedKeys = true;
  }

  void planned(long version) {
    plannedVersion = version;
    unplannedKeys = false;
    held.replaceAll(h -> h.until(Math.min(h.planVersion(), version)));
    release();
  }

  long appliedVersion() {
    return appliedVersion;
  }

  void applied(long version) {
    appliedVersion = version;
    release();
  }

  void discard(NodeId peer) {
    held.removeIf(h -> h.peer().equals(peer));
  }

  private void release() {
    List<Held> due = held.stream().filter(this::isDue).toList();
    held.removeIf(this::isDue);
    due.forEach(h -> link.accept(h.peer(), h.payload()));
  }

  private boolean isDue(Held message) {
    return message.planVersion() <= appliedVersion && !keysPending.test(message.peer());
  }
}
