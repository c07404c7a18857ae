package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.MemberState;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/**
 * Bounds the members that {@linkplain GossipEffects#isUnverified may be invented}. They are added
 * only as alive, never advertised as alive, and forgotten after they fail. So honest nodes do not
 * spread them, and the tables converge once their source stops.
 */
final class UnverifiedMembers {
  /** Probe intervals from failure to expiry. */
  private static final int RETENTION_INTERVALS = 30;

  private final GossipConfig config;
  private final IdTable<MemberEntry> table;
  private final Disseminator updates;
  private final TreeMap<NodeId, MemberEntry> held = new TreeMap<>();
  private long nextScanNanos = Long.MIN_VALUE;

  /** Cached for one probe interval; negative if unknown. */
  private int limit = -1;

  UnverifiedMembers(GossipConfig config, IdTable<MemberEntry> table, Disseminator updates) {
    this.config = config;
    this.table = table;
    this.updates = updates;
  }

  static boolean mayAdvertise(Step step, MemberItem item) {
    return item.state() != MemberState.ALIVE || !step.out().isUnverified(item.id());
  }

  boolean isFull(Step step) {
    if (limit < 0) {
      limit = step.out().maxUnverified();
    }
    return held.size() >= limit;
  }

  void add(MemberEntry entry) {
    held.put(entry.id(), entry);
  }

  void remove(NodeId id) {
    held.remove(id);
  }

  /** Called each probe interval. Releases the members verified since, and returns expired ones. */
  List<MemberEntry> review(Step step) {
    limit = -1;
    if (step.out().distrustsPeers() && nextScanNanos <= step.nowNanos()) {
      // Finds those that were added before the host could tell.
      nextScanNanos = step.in(config.syncIntervalMillis());
      table.values().stream().filter(e -> step.out().isUnverified(e.id())).forEach(this::add);
    }
    if (held.isEmpty()) {
      return List.of();
    }
    long retention = RETENTION_INTERVALS * config.probeIntervalMillis() * Step.NANOS_PER_MILLI;
    if (!isFull(step)) {
      // A lagging host cannot tell a real member from an invented one. If it forgot a real one, it
      // would stop looking for it (INV-MEM-5), and later accept its older state (INV-SYN-1).
      retention += step.out().verificationAgeMillis() * Step.NANOS_PER_MILLI;
    }
    List<MemberEntry> expired = new ArrayList<>();
    for (MemberEntry entry : List.copyOf(held.values())) {
      if (!step.out().isUnverified(entry.id())) {
        held.remove(entry.id());
        updates.member(entry.item);
      } else if (!entry.present() && step.nowNanos() - entry.absence().sinceNanos >= retention) {
        expired.add(entry);
      }
    }
    return Collections.unmodifiableList(expired);
  }
}
