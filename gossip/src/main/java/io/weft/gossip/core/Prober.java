package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends the failure detector's probes (SWIM, section 3). Each interval pings the next member of a
 * shuffled round. Without a direct ack, the member is probed indirectly and over its link; without
 * any ack, it is suspected. Pings notify a suspect, so it can refute at once (Lifeguard's buddy
 * system). A confirmed silence triggers extra probes for correlated failures.
 */
final class Prober {
  private static final double NANOS_PER_MILLI = 1e6;

  /**
   * The direct timeout as a multiple of the RTT.
   */
  private static final int ROUND_TRIPS = 3;

  /**
   * Allows for a busy host.
   */
  private static final long MIN_TIMEOUT_MILLIS = 100;

  /**
   * Caps the timeout, so that a pause is not mistaken for a slow path.
   */
  private static final int MAX_TIMEOUT_INTERVALS = 3;

  /**
   * Poor local health may add one interval between probes per this many members. Otherwise an
   * isolated node in a small cluster would be slow to notice.
   */
  private static final int UNTHINNED = 12;

  /**
   * Consecutive acks over the other transport before a member's degraded flag flips.
   */
  static final int ANSWERS_OF_A_PATH = 3;

  /**
   * Limits probes of suspects without an accuser.
   */
  static final int MAX_ASKED_PER_INTERVAL = 8;

  /**
   * Expected number of members that probe a new suspect.
   */
  private static final int OBSERVERS = 10;

  /**
   * Members probed after a confirmed silence, at most once per interval.
   */
  static final int BESIDE = 20;

  /**
   * Members notified directly of a confirmed silence. In gossip, accusations of one member replace
   * each other, so three would be slow to accumulate.
   */
  static final int TOLD_AT_ONCE = 64;

  private final GossipConfig config;
  private final Members members;
  private final Tips tips;
  private final Outbox outbox;
  private final LocalHealth health;
  private final Restraint restraint;
  private final Locator locator;
  private final Agenda agenda;
  private final Relays relays;
  private final RandomGenerator random;
  private final Round round;
  private final OpenProbes probes;

  private long sequence;
  private int roundsWithoutProbe;
  private long nextBesideNanos = Long.MIN_VALUE;

  Prober(
      GossipConfig config,
      Members members,
      Tips tips,
      Outbox outbox,
      LocalHealth health,
      Restraint restraint,
      Locator locator,
      Agenda agenda,
      RandomGenerator random) {
    this.config = config;
    this.members = members;
    this.tips = tips;
    this.outbox = outbox;
    this.health = health;
    this.restraint = restraint;
    this.locator = locator;
    this.agenda = agenda;
    this.relays = new Relays(config, outbox, agenda);
    this.random = random;
    this.round = new Round(members.roster(), random);
    this.probes = new OpenProbes(config.probeIntervalMillis(), agenda);
  }

  void start(Turn turn) {
    agenda.nextProbeNanos =
        turn.nowNanos() + random.nextLong(config.probeIntervalMillis() * Turn.NANOS_PER_MILLI);
  }

  long nextSequence() {
    return ++sequence;
  }

  /**
   * Returns true at the start of a probe interval.
   */
  boolean tick(Turn turn) {
    if (agenda.tips > 0) {
      for (MemberEntry e = tips.nextArrival(); e != null; e = tips.nextArrival()) {
        round.takeIn(e);
      }
      passOnAccusations(turn);
      lookForOneself(turn);
    }
    if (agenda.relaysNanos <= turn.nowNanos()) {
      relays.runDue(turn);
    }
    if (agenda.openProbesNanos <= turn.nowNanos()) {
      expireProbes(turn);
    }
    if (turn.nowNanos() < agenda.nextProbeNanos) {
      return false;
    }
    agenda.nextProbeNanos =
        Math.max(
            agenda.nextProbeNanos + config.probeIntervalMillis() * Turn.NANOS_PER_MILLI,
            turn.nowNanos() + 1);
    askThoseOnHearsay(turn);
    if (++roundsWithoutProbe >= intervalsPerProbe()) {
      MemberEntry target = round.next();
      if (target != null) {
        roundsWithoutProbe = 0;
        probe(turn, target, Probe.Reason.TURN);
      }
    }
    return true;
  }

  private int intervalsPerProbe() {
    int stretch = health.factor();
    return stretch == 1 ? 1 : Math.min(stretch, 1 + members.roster().presentCount() / UNTHINNED);
  }

  private void probe(Turn turn, MemberEntry target, Probe.Reason reason) {
    long seq = nextSequence();
    long stretch = health.factor();
    long direct = timeoutMillis(target);
    // An indirect probe takes two round trips, so the direct timeout of three covers it.
    long others = Math.max(direct, config.probeIntervalMillis() - config.probeTimeoutMillis());
    Probe probe =
        new Probe(
            seq,
            target.item,
            members.own().itemFor(target),
            turn.nowNanos(),
            turn.in(direct * stretch),
            turn.in(Math.max(config.probeIntervalMillis(), direct + others) * stretch),
            reason);
    probes.add(probe);
    outbox.datagram(turn, target, Body.Ping.to(target.id(), seq), accusation(target));
  }

  private long timeoutMillis(MemberEntry entry) {
    float rttMillis = entry.rttMillis();
    return rttMillis < 0 || !config.detector().measuredTimeouts()
        ? config.probeTimeoutMillis()
        : Math.clamp(
            (long) (ROUND_TRIPS * rttMillis),
            Math.min(MIN_TIMEOUT_MILLIS, config.probeTimeoutMillis()),
            Math.max(
                MAX_TIMEOUT_INTERVALS * config.probeIntervalMillis(), OpenProbes.LONG_PATH_MILLIS));
  }

  /**
   * A random subset of members probes each new suspect, so that a failure is confirmed quickly and
   * a live suspect learns of the suspicion.
   */
  private void lookForOneself(Turn turn) {
    for (MemberEntry e = tips.nextSuspect(); e != null; e = tips.nextSuspect()) {
      if (e.item.state() == MemberState.SUSPECT
          && random.nextInt(members.clusterSize()) < OBSERVERS
          && !probes.ask(e)) {
        probe(turn, e, Probe.Reason.HEARSAY);
      }
    }
  }

  /**
   * Probes suspects without an accuser: this node may have missed the refutation, and would then
   * declare a false failure. A lossy node skips this, since it would only add a false accusation.
   */
  private void askThoseOnHearsay(Turn turn) {
    if (agenda.suspicionNanos == Long.MAX_VALUE // no suspects
        || !config.detector().witnesses()
        || restraint.hearsLittle()) {
      return;
    }
    for (MemberEntry e : members.roster().toBeAsked(turn.nowNanos(), MAX_ASKED_PER_INTERVAL)) {
      Suspicion suspicion = e.suspicion();
      if (suspicion != null && !probes.ask(e)) {
        suspicion.asked(turn.nowNanos() + members.times().hearsayNanos());
        probe(turn, e, Probe.Reason.HEARSAY);
      }
    }
  }

  /**
   * The item that the member needs in order to refute, if any.
   */
  private @Nullable MemberItem accusation(MemberEntry entry) {
    return switch (entry.item.state()) {
      case ALIVE -> null;
      case SUSPECT -> config.detector().buddy() ? entry.item : null;
      case FAILED, LEFT -> entry.item;
    };
  }

  private void passOnAccusations(Turn turn) {
    for (MemberItem item = tips.nextAccusation(); item != null; item = tips.nextAccusation()) {
      MemberEntry entry = members.get(item.id());
      if (entry != null) {
        outbox.datagram(turn, entry, Body.Ping.to(entry.id(), nextSequence()), item);
      }
    }
  }

  private void expireProbes(Turn turn) {
    for (Probe p : probes.indirect(turn.nowNanos())) {
      askOthers(turn, p);
    }
    List<MemberItem> found = new ArrayList<>();
    for (Probe p : probes.expire(turn.nowNanos())) {
      forgetIntroduction(p.target);
      if (p.reason == Probe.Reason.TURN) {
        restraint.unanswered(turn.nowNanos());
        if (!p.allNacked()) {
          health.worse();
        }
      }
      MemberEntry entry = members.get(p.target);
      // A restart or refutation since the ping makes the result obsolete.
      if (entry != null && entry.present() && p.of(entry.item)) {
        int others = p.helpersAsked();
        String asked =
            others == 0 ? "" : ", nor to " + others + (others == 1 ? " other" : " others");
        MemberItem accusation = members.suspect(turn, entry, "no response to a probe" + asked);
        if (accusation != null && p.anyNacked() && config.detector().witnesses()) {
          found.add(accusation);
        }
      }
    }
    if (!found.isEmpty()) {
      outbox.announce(turn, members.roster().sample(TOLD_AT_ONCE, random, e -> true), found);
    }
  }

  /**
   * A silent member may have lost its state, so the next message includes this node's item.
   */
  private void forgetIntroduction(NodeId target) {
    MemberEntry entry = members.get(target);
    if (entry != null) {
      entry.introduced = false;
    }
  }

  private void askOthers(Turn turn, Probe probe) {
    probe.asked = true;
    MemberEntry target = members.get(probe.target);
    if (target == null) {
      return;
    }
    Body request = new Body.PingRequest(probe.sequence, probe.target, target.item.address());
    for (MemberEntry helper :
        members
            .roster()
            .sample(
                config.indirectProbes(),
                random,
                e -> e != target && e.item.state() == MemberState.ALIVE)) {
      probe.asksThrough(helper.id());
      outbox.datagram(turn, helper, request, null);
    }
    if (outbox.linked(probe.target)) {
      outbox.send(
          turn,
          new Route.Link(probe.target),
          target,
          Body.Ping.to(probe.target, probe.sequence),
          accusation(target));
    }
    turn.out()
        .retryProbe(
            probe.target,
            () -> outbox.encode(Body.Ping.to(probe.target, probe.sequence), accusation(target)));
  }

  /**
   * Acknowledges a ping.
   * @param entry the sender, if known
   * @param introduced whether the ping had the sender's item; if so, it may not know this node
   * either
   */
  void onPing(
      Turn turn,
      Route route,
      NodeId sender,
      @Nullable MemberEntry entry,
      Body.Ping ping,
      boolean introduced) {
    if (!isForThisNode(ping)) {
      return;
    }
    MemberItem first = entry == null ? null : ofSender(route, entry);
    Body ack = new Body.Ack(ping.sequence(), locator.told(route));
    if (introduced || entry == null) {
      outbox.introduce(turn, route, sender, ack, first);
    } else {
      outbox.send(turn, route, entry, ack, first);
    }
  }

  /**
   * Acknowledges a non-member. Either it knows an earlier generation of this node, or it was
   * forgotten here as departed and must learn that to start a new generation.
   */
  void onStrangersPing(Turn turn, Route route, NodeId sender, Body.Ping ping) {
    if (isForThisNode(ping)) {
      MemberItem end = members.departed().endOf(sender);
      outbox.introduce(
          turn, route, sender, new Body.Ack(ping.sequence(), locator.told(route)), end);
    }
  }

  /**
   * False if the ping is for a previous user of this address.
   */
  private boolean isForThisNode(Body.Ping ping) {
    return ping.target() == 0 || ping.target() == Body.Ping.mark(members.self().id());
  }

  /**
   * Returns the sender's item if it is accused or is listed at another address.
   */
  private @Nullable MemberItem ofSender(Route route, MemberEntry entry) {
    return route instanceof Route.Datagram d
            && !route.relayed()
            && !d.from().equals(entry.item.address())
        ? entry.item
        : accusation(entry);
  }

  void onPingRequest(Turn turn, Route route, NodeId sender, Body.PingRequest request) {
    if (!relays.full()) {
      relays.ping(turn, route, sender, request, nextSequence());
    }
  }

  void onNack(Turn turn, NodeId sender, long seq) {
    Probe probe = probes.find(seq);
    if (probe == null || !probe.nack(sender)) {
      return; // unsolicited or duplicate
    }
    MemberEntry target = members.get(probe.target);
    if (probe.reason != Probe.Reason.HEARSAY
        && config.detector().witnesses()
        && target != null
        && target.rttMillis() < relays.patienceMillis()) {
      probeBeside(turn);
    }
  }

  /**
   * Looks for members that failed with the same rack or switch. Only a nack triggers this, so an
   * isolated node never runs it.
   */
  private void probeBeside(Turn turn) {
    if (turn.nowNanos() < nextBesideNanos) {
      return;
    }
    nextBesideNanos = turn.in(config.probeIntervalMillis() * intervalsPerProbe());
    for (int i = 0; i < BESIDE; i++) {
      MemberEntry next = round.next();
      if (next != null && !probes.ask(next)) {
        probe(turn, next, Probe.Reason.BESIDE);
      }
    }
  }

  /**
   * Returns whether the ack matches a local or an indirect probe.
   * @param entry the sender, if known
   */
  boolean onAck(Turn turn, Route route, NodeId sender, @Nullable MemberEntry entry, Body.Ack ack) {
    Probe probe = probes.find(ack.sequence());
    if (probe == null) {
      return relays.passOn(turn, sender, ack.sequence());
    }
    probes.remove(probe);
    if (probe.reason == Probe.Reason.TURN && !probe.over) {
      health.better();
      // Acks over a link count as healthy: blocked UDP is not packet loss.
      if (!probe.asked
          || route instanceof Route.Link
          || (route.relayed() && probe.target.equals(sender))) {
        restraint.answered();
      } else {
        restraint.unanswered(turn.nowNanos());
      }
    }
    if (entry == null || !probe.target.equals(sender)) {
      return true;
    }
    entry.introduced |=
        probe.introduction != null
            && probe.introduction.equals(members.self())
            && entry.item.generation() == probe.generation;
    switch (route) {
      case Route.Datagram _ when route.relayed() && probe.asked -> {} // may be the retry's ack
      case Route.Datagram d -> {
        double millis = (turn.nowNanos() - probe.sentNanos) / NANOS_PER_MILLI;
        locator.measured(entry, millis, ack.coordinate());
        reachability(turn, entry, false);
      }
      case Route.Link l -> reachability(turn, entry, true);
    }
    return true;
  }

  /**
   * Reports a member as degraded while only its link works, ignoring occasional loss.
   */
  private void reachability(Turn turn, MemberEntry entry, boolean byLink) {
    if (byLink == entry.linkOnly) {
      entry.contrary = 0;
    } else if (++entry.contrary == ANSWERS_OF_A_PATH) {
      entry.contrary = 0;
      entry.linkOnly = byLink;
      String cause = byLink ? Member.DEGRADED_CAUSE : "reachable over UDP again";
      turn.out().emit(new GossipEvent.MemberUpdated(members.view(entry), cause));
    } else {
      round.soonAgain(entry);
    }
  }

  /**
   * Pings an unknown peer over its link.
   */
  long greetByLink(Turn turn, NodeId peer) {
    long seq = nextSequence();
    outbox.send(turn, new Route.Link(peer), peer, Body.Ping.to(peer, seq), null);
    return seq;
  }

  /**
   * Pings a failed member or a seed, without a timeout.
   */
  long greet(Turn turn, PeerAddress to, @Nullable MemberEntry entry) {
    long seq = nextSequence();
    NodeId id = entry == null ? null : entry.id();
    MemberItem first = entry == null ? null : accusation(entry);
    outbox.datagram(turn, to, id, Body.Ping.to(id, seq), first);
    if (id != null && outbox.linked(id)) {
      outbox.send(turn, new Route.Link(id), id, Body.Ping.to(id, seq), first);
    }
    return seq;
  }
}
