package io.weft.overlay.arbiter;

import io.weft.overlay.arbiter.Roster.Bid;
import io.weft.overlay.arbiter.Roster.Epoch;
import io.weft.overlay.arbiter.Roster.Status;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.security.identity.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Chooses the one node that recovers the registry. Every host must be either lost or reachable: a
 * replica may be stale, so any silent host may be part of a quorum that it does not know.
 */
final class RecoveryElection {
  /** The delay before bidding. It outlasts an election, and gossip after a restart. */
  private static final long BID_DELAY_NANOS = Duration.ofSeconds(10).toNanos();

  /**
   * The delay before bidding when hosts were lost during a voter change, in which case it is
   * possible that no replica shows the lost quorum.
   */
  private static final long LONG_BID_DELAY_NANOS = Duration.ofMinutes(2).toNanos();

  /** Time for a node with the CA key or a newer replica to outbid. */
  private static final long BIDDING_NANOS = Duration.ofSeconds(6).toNanos();

  private final Streak stranded = new Streak();
  private final Streak leading = new Streak();

  Roster step(long now, HostFacts host, Roster roster, Consumer<Decision.Act> act) {
    Epoch epoch = roster.epoch();
    Bid best = epoch.bid();
    boolean leads = best != null && best.host().equals(host.id());
    boolean eligible =
        isBroken(host, roster) && isCandidate(host, roster) && !isBlocked(host, roster, act);
    long waited = stranded.nanos(now, eligible);
    long led = leading.nanos(now, leads);
    if (!eligible) {
      return leads ? roster.withEpoch(epoch.withBid(null)) : roster;
    }
    Bid own = new Bid(host.id(), host.caKeyHolders().contains(host.id()), host.index(), false);
    if (!leads) {
      boolean bids = best == null ? waited >= bidDelayNanos(host, roster) : own.beats(best);
      return bids ? roster.withEpoch(epoch.withBid(own)) : roster;
    }
    if (led < BIDDING_NANOS || waited < BID_DELAY_NANOS) {
      return roster;
    }
    // Above every earlier attempt, whose host may have finished it and may return.
    long recoveryEpoch =
        RecoveryEpoch.after(Math.max(host.index(), Math.max(epoch.number(), epoch.reserved())), 0);
    act.accept(new Decision.Recover(recoveryEpoch));
    String ca = host.recoveryEpoch() == epoch.number() ? host.ca() : epoch.ca();
    return roster.withEpoch(
        new Epoch(
            epoch.number(),
            ca,
            recoveryEpoch,
            new Bid(own.host(), own.caKey(), own.index(), true)));
  }

  /** Records a finished recovery, whether a node or an operator ran it. */
  static Roster commit(HostFacts host, Roster roster) {
    Epoch epoch = roster.epoch();
    Bid bid = epoch.bid();
    boolean awaited = bid != null && bid.won();
    if (host.recoveryEpoch() <= epoch.number()
        || (awaited && host.recoveryEpoch() < epoch.reserved())) {
      return roster;
    }
    Roster next =
        roster.withEpoch(new Epoch(host.recoveryEpoch(), host.ca(), epoch.reserved(), null));
    if (!epoch.ca().isEmpty() && !epoch.ca().equals(host.ca())) {
      return next.demoting(Status.UNCERTIFIED);
    }
    return awaited || host.recovering() ? next.demoting(Status.BEHIND) : next;
  }

  static boolean isBroken(HostFacts host, Roster roster) {
    return !host.quorum() || roster.lost().containsAll(host.caKeyHolders());
  }

  private static boolean isCandidate(HostFacts host, Roster roster) {
    Status status = roster.status(host.id());
    return status != null
        && !host.ca().isEmpty()
        && (status.isCertified()
            || (status == Status.UNCERTIFIED && roster.select(Status::isCertified).isEmpty()));
  }

  private static boolean isBlocked(HostFacts host, Roster roster, Consumer<Decision.Act> act) {
    SortedSet<NodeId> outside = NodeArbiter.noteOutside(host, roster, true).outside();
    List<NodeId> nodes = silent(host, roster.select(Status::isCertified));
    List<NodeId> others = silent(host, outside);
    List<NodeId> holders = liveHolders(host, roster);
    if (!nodes.isEmpty()) {
      act.accept(
          waiting(host.names(nodes, roster) + " may only be cut off", NodeArbiter.DELETE_NODE));
    } else if (!others.isEmpty()) {
      act.accept(
          waiting(
              host.names(others, roster) + ", outside Kubernetes, may only be cut off",
              "reconnect them or, if they are down, run 'weft registry recover' in this pod"));
    } else if (!holders.isEmpty() && outside.containsAll(holders)) {
      act.accept(
          waiting(
              "only " + host.names(holders, roster) + ", outside Kubernetes, can keep the CA",
              "if the other voters are lost, run 'weft registry recover' there"));
    } else {
      return false;
    }
    return true;
  }

  private static Decision.Report waiting(String cause, String remedy) {
    return NodeArbiter.report(
        "the registry is not recovered automatically, because " + cause, remedy);
  }

  private static List<NodeId> silent(HostFacts host, Collection<NodeId> among) {
    return among.stream().filter(id -> !host.live().contains(id)).toList();
  }

  private static List<NodeId> liveHolders(HostFacts host, Roster roster) {
    return host.caKeyHolders().stream()
        .filter(id -> host.live().contains(id) && !roster.lost().contains(id))
        .toList();
  }

  /**
   * The delay before this node bids. It is infinite if no host is lost, since the outage then has a
   * cause that recovery would not fix, such as full disks.
   */
  private static long bidDelayNanos(HostFacts host, Roster roster) {
    List<NodeId> holders = liveHolders(host, roster);
    boolean majorityLost =
        Stream.of(host.voters(), host.raftVoters())
            .anyMatch(voters ->
                !voters.isEmpty()
                    && 2 * voters.stream().filter(roster.lost()::contains).count()
                        >= voters.size());
    if ((majorityLost && holders.contains(host.id()))
        || roster.lost().containsAll(host.caKeyHolders())) {
      return BID_DELAY_NANOS;
    }
    boolean anyLost =
        roster.lost().stream()
            .anyMatch(id -> host.active().containsKey(id) || host.raftVoters().contains(id));
    return majorityLost || anyLost ? LONG_BID_DELAY_NANOS : Long.MAX_VALUE;
  }
}
