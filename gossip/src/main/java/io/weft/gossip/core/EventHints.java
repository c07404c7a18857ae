package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.wire.Body.Holdings.Held;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The events and queries that {@linkplain RestrictedClaims#believes restricted peers} have
 * forwarded. They are not signed, so {@link CatchUp} requests each from its owner instead.
 */
final class EventHints {
  /** A peer's limit per round, so that its forgeries cannot displace other peers' hints. */
  private static final int MAX_PER_PEER = 16;

  private final GossipConfig config;
  private final Schedule schedule;

  /** By the peer that forwarded them. */
  private final TreeMap<NodeId, Set<Held>> hints = new TreeMap<>();

  private long nextRoundNanos = Long.MIN_VALUE / 2;

  EventHints(GossipConfig config, Schedule schedule) {
    this.config = config;
    this.schedule = schedule;
  }

  void add(NodeId peer, Held items) {
    Set<Held> ofPeer = hints.computeIfAbsent(peer, id -> new LinkedHashSet<>());
    for (int i = 0; i < items.numbers().size() && ofPeer.size() < MAX_PER_PEER; i++) {
      ofPeer.add(new Held(items.owner(), items.generation(), List.of(items.numbers().get(i))));
    }
    schedule.eventHintsNanos = nextRoundNanos;
  }

  /** Removes this round's hints, and groups them by the owner's ID prefix. */
  Map<Long, List<Held>> take(Step step) {
    TreeMap<Long, List<Held>> byOwner = new TreeMap<>();
    hints.values().stream()
        .flatMap(Set::stream)
        .distinct()
        .forEach(held -> byOwner.computeIfAbsent(held.owner(), o -> new ArrayList<>()).add(held));
    hints.clear();
    schedule.eventHintsNanos = Long.MAX_VALUE;
    // An owner ignores a second request within one gossip interval; the rest allows for jitter.
    nextRoundNanos = step.in(config.gossipIntervalMillis() * schedule.budget.stretch() * 5 / 4);
    return byOwner;
  }
}
