package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.budget.Work;
import io.weft.gossip.wire.Body;
import io.weft.security.identity.NodeId;
import java.util.Iterator;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Probes on behalf of other members (SWIM, section 3.1). Forwards the ack, and sends a nack if it
 * is late (Lifeguard, section IV-A).
 */
final class IndirectProbes {
  static final int MAX_PENDING = 1_024;

  /** Fraction of the probe timeout after which a nack is sent. */
  private static final double NACK_FRACTION = 0.8;

  /** Acks are forwarded for this many probe intervals. */
  private static final int FORWARD_INTERVALS = 4;

  private static final class Pending {
    final Route requester;
    final NodeId requesterId;
    final NodeId target;
    final long sequence;
    final long nackNanos;
    final long endNanos;
    boolean nacked;

    Pending(
        Route requester,
        NodeId requesterId,
        NodeId target,
        long sequence,
        long nackNanos,
        long endNanos) {
      this.requester = requester;
      this.requesterId = requesterId;
      this.target = target;
      this.sequence = sequence;
      this.nackNanos = nackNanos;
      this.endNanos = endNanos;
    }
  }

  private final GossipConfig config;
  private final Outbox outbox;
  private final Schedule schedule;

  /** Keyed by the local ping's sequence number. */
  private final TreeMap<Long, Pending> pending = new TreeMap<>();

  IndirectProbes(GossipConfig config, Outbox outbox, Schedule schedule) {
    this.config = config;
    this.outbox = outbox;
    this.schedule = schedule;
  }

  long nackDelayMillis() {
    return (long) (config.probeTimeoutMillis() * NACK_FRACTION);
  }

  boolean full() {
    return pending.size() >= MAX_PENDING;
  }

  /** Pings the request's target, with the local sequence number {@code seq}. */
  void ping(Step step, Route route, NodeId sender, Body.PingRequest request, long seq) {
    int stretch = schedule.budget.stretch();
    schedule.budget.charge(step.nowNanos(), Work.PROBE, 1);
    long nackMillis = nackDelayMillis(); // not stretched: detecting an exit waits for it
    pending.put(
        seq,
        new Pending(
            route,
            sender,
            request.target(),
            request.sequence(),
            step.in(nackMillis),
            step.in(FORWARD_INTERVALS * config.probeIntervalMillis() * stretch)));
    schedule.indirectProbesNanos = Math.min(schedule.indirectProbesNanos, step.in(nackMillis));
    outbox.datagram(
        step, request.address(), request.target(), Body.Ping.to(request.target(), seq), null);
  }

  /** Forwards the ack and returns true if it matches an indirect probe. */
  boolean forwardAck(Step step, NodeId sender, @Nullable MemberEntry entry, long seq) {
    Pending probe = pending.get(seq);
    if (probe == null || !probe.target.equals(sender)) {
      return false;
    }
    if (probe.nacked && entry != null) {
      entry.ackedLate(step.nowNanos(), nackDelayMillis());
    }
    pending.remove(seq);
    updateDeadline();
    outbox.send(step, probe.requester, probe.requesterId, new Body.Ack(probe.sequence), null);
    return true;
  }

  /** Sends due nacks and drops expired probes. */
  void runDue(Step step) {
    for (Iterator<Pending> it = pending.values().iterator(); it.hasNext(); ) {
      Pending r = it.next();
      if (!r.nacked && r.nackNanos <= step.nowNanos()) {
        r.nacked = true;
        outbox.send(step, r.requester, r.requesterId, new Body.Nack(r.sequence), null);
      }
      if (r.endNanos <= step.nowNanos()) {
        it.remove();
      }
    }
    updateDeadline();
  }

  private void updateDeadline() {
    schedule.indirectProbesNanos = Long.MAX_VALUE;
    for (Pending r : pending.values()) {
      schedule.indirectProbesNanos =
          Math.min(schedule.indirectProbesNanos, r.nacked ? r.endNanos : r.nackNanos);
    }
  }
}
