package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.wire.Body;
import io.weft.security.identity.NodeId;
import java.util.Iterator;
import java.util.TreeMap;

/**
 * Probes on behalf of other members (SWIM, section 3.1). Forwards the ack, and sends a nack if it
 * is late (Lifeguard, section IV-A).
 */
final class Relays {
  static final int MAX_RELAYS = 1_024;

  /**
   * Fraction of the probe timeout after which a nack is sent.
   */
  private static final double NACK_SHARE = 0.8;

  /**
   * Acks are forwarded for this many probe intervals.
   */
  private static final int RELAY_INTERVALS = 4;

  private static final class Relay {
    final Route requester;
    final NodeId requesterId;
    final NodeId target;
    final long sequence;
    final long nackNanos;
    final long endNanos;
    boolean nacked;

    Relay(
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
  private final Agenda agenda;

  /**
   * Keyed by the local ping's sequence number.
   */
  private final TreeMap<Long, Relay> relays = new TreeMap<>();

  Relays(GossipConfig config, Outbox outbox, Agenda agenda) {
    this.config = config;
    this.outbox = outbox;
    this.agenda = agenda;
  }

  long patienceMillis() {
    return (long) (config.probeTimeoutMillis() * NACK_SHARE);
  }

  boolean full() {
    return relays.size() >= MAX_RELAYS;
  }

  /**
   * Pings the request's target, with the local sequence number {@code seq}.
   */
  void ping(Turn turn, Route route, NodeId sender, Body.PingRequest request, long seq) {
    long nackMillis = patienceMillis();
    relays.put(
        seq,
        new Relay(
            route,
            sender,
            request.target(),
            request.sequence(),
            turn.in(nackMillis),
            turn.in(RELAY_INTERVALS * config.probeIntervalMillis())));
    agenda.relaysNanos = Math.min(agenda.relaysNanos, turn.in(nackMillis));
    outbox.datagram(
        turn, request.address(), request.target(), Body.Ping.to(request.target(), seq), null);
  }

  /**
   * Forwards the ack and returns true if it matches an indirect probe.
   */
  boolean passOn(Turn turn, NodeId sender, long seq) {
    Relay relay = relays.get(seq);
    if (relay == null || !relay.target.equals(sender)) {
      return false;
    }
    relays.remove(seq);
    reckon();
    outbox.send(turn, relay.requester, relay.requesterId, new Body.Ack(relay.sequence), null);
    return true;
  }

  /**
   * Sends due nacks and drops expired probes.
   */
  void runDue(Turn turn) {
    for (Iterator<Relay> it = relays.values().iterator(); it.hasNext(); ) {
      Relay r = it.next();
      if (!r.nacked && r.nackNanos <= turn.nowNanos()) {
        r.nacked = true;
        outbox.send(turn, r.requester, r.requesterId, new Body.Nack(r.sequence), null);
      }
      if (r.endNanos <= turn.nowNanos()) {
        it.remove();
      }
    }
    reckon();
  }

  private void reckon() {
    agenda.relaysNanos = Long.MAX_VALUE;
    for (Relay r : relays.values()) {
      agenda.relaysNanos = Math.min(agenda.relaysNanos, r.nacked ? r.endNanos : r.nackNanos);
    }
  }
}
