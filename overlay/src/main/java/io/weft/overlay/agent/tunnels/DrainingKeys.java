package io.weft.overlay.agent.tunnels;

import io.weft.overlay.planner.PeerKeys;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The inbound keys of closed tunnels, which stay installed for the frames still in flight. */
final class DrainingKeys {
  static final long DRAIN_MILLIS = 5_000;

  private record Draining(PeerKeys keys, long untilNanos) {}

  /** The draining keys by peer, earliest expiry first. */
  private final LinkedHashMap<NodeId, Draining> draining = new LinkedHashMap<>();

  void add(NodeId peer, PeerKeys keys, long untilNanos) {
    draining.putLast(peer, new Draining(keys, untilNanos));
  }

  boolean remove(NodeId peer) {
    return draining.remove(peer) != null;
  }

  /** The peer's current keys, preceded by its draining ones. */
  PeerKeys addTo(NodeId peer, PeerKeys current) {
    Draining old = draining.get(peer);
    return old == null
        ? current
        : new PeerKeys(
            old.keys().madeFor(),
            Stream.concat(old.keys().inbound().stream(), current.inbound().stream()).toList(),
            current.outbound());
  }

  Set<NodeId> peers() {
    return draining.keySet();
  }

  /** Removes the keys that are due, and reports their peers. */
  void expire(long nowNanos, Consumer<NodeId> expired) {
    while (nextDeadlineNanos() <= nowNanos) {
      expired.accept(draining.pollFirstEntry().getKey());
    }
  }

  long nextDeadlineNanos() {
    return draining.isEmpty() ? Long.MAX_VALUE : draining.firstEntry().getValue().untilNanos();
  }
}
