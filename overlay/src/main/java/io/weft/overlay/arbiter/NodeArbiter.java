package io.weft.overlay.arbiter;

import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.arbiter.Roster.Epoch;
import io.weft.overlay.arbiter.Roster.Status;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.security.identity.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * One node's decisions about its membership, for one run of its agent. Everything that must survive
 * a crash is in the {@link Roster}; the fields here are only timers and the last admission.
 *
 * <p>A host's state is its {@link Status} in the roster, or else unlisted or lost. It is admitted,
 * and may start pods, once its Node exists and it is registered in the roster's cluster and
 * recovery epoch. For worker nodes, see {@link WorkerClaim}.
 *
 * <pre>
 * unlisted            → JOINING      it enrolls, before it joins the cluster
 * not MEMBER nor lost → MEMBER       it is admitted, and has reclaimed its blocks
 * not MEMBER nor lost → BEHIND       it is admitted, but has blocks to reclaim
 * MEMBER              → BEHIND       a registry recovery kept the CA
 * MEMBER, BEHIND      → UNCERTIFIED  a registry recovery replaced the CA
 * any                 → lost         its Node is gone for the grace period or has another host,
 *                                    or its cluster is retired; it must discard its identity
 * </pre>
 */
public final class NodeArbiter {
  static final String DELETE_NODE =
      "reconnect them, or run 'kubectl delete node NAME' for each that is permanently gone";

  private static final long IDLE_POLL_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long FAILURE_POLL_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long BUSY_POLL_NANOS = Duration.ofSeconds(1).toNanos();

  /** A renewal stops the agent, so a failed one is not repeated at once. */
  private static final long RENEW_AFTER_NANOS = Duration.ofSeconds(20).toNanos();

  /**
   * The API server's state, read in this order and not from a cache.
   *
   * @param cluster the cluster that the join Secret names, if any
   * @param tokenCa the CA that its token pins; empty without a token
   * @param nodeUid looks up a Node now; empty if it does not exist
   * @param nodeHost looks up the ID of the worker that a Node says it runs; empty if none
   */
  public record Observation(
      String cluster,
      String tokenCa,
      Roster roster,
      UnaryOperator<String> nodeUid,
      UnaryOperator<String> nodeHost) {}

  private final String node;
  private final long startedNanos;
  private final LossDetector losses = new LossDetector();
  private final RecoveryElection election = new RecoveryElection();
  private final Streak deleted = new Streak();
  private final Streak forgotten = new Streak();
  private Decision last = new Decision(Roster.EMPTY, "", false, List.of());
  private long polledNanos;
  private long holdNanos;

  public NodeArbiter(String node, long now) {
    this.node = node;
    startedNanos = now;
    polledNanos = now - IDLE_POLL_NANOS;
    holdNanos = now;
  }

  /**
   * For a node without an identity, which proves that its former host is lost. Listing the new host
   * before it joins keeps it from ever passing for one outside Kubernetes.
   */
  public Roster enroll(long now, NodeId host, Roster roster, UnaryOperator<String> nodeUid) {
    return losses.check(now, roster.with(host, node, Status.JOINING), Set.of(host), nodeUid, false);
  }

  /** Whether a pod may start, given the UID that this host's Node has now. */
  public static boolean admits(String admittedUid, String currentUid) {
    return !currentUid.isEmpty() && currentUid.equals(admittedUid);
  }

  /** Whether to read from the API server and {@link #decide}. A healthy cluster rarely does. */
  public boolean isDue(long now, HostFacts host, String cachedUid) {
    Roster roster = last.roster();
    boolean coordinator = isCoordinator(host, roster);
    boolean busy =
        !admits(last.admittedUid(), cachedUid)
            || RecoveryElection.isBroken(host, roster)
            || roster.status(host.id()) != Status.MEMBER
            || host.recoveryEpoch() != roster.epoch().number()
            || !last.acts().isEmpty()
            || (coordinator
                && host.claims().entrySet().stream()
                    .anyMatch(c -> c.getValue().isPending(c.getKey(), roster)))
            || (coordinator && (host.recovering() || !describe(host, roster).equals(roster)));
    boolean failures = coordinator && !host.live().containsAll(host.active().keySet());
    return now - polledNanos
        >= (busy ? BUSY_POLL_NANOS : failures ? FAILURE_POLL_NANOS : IDLE_POLL_NANOS);
  }

  public Decision decide(long now, HostFacts host, Observation seen) {
    Roster roster = seen.roster();
    String cluster = host.identity().cluster();
    String uid = seen.nodeUid().apply(node);
    if (isLost(now, host, roster, uid)) {
      return new Decision(
          roster.losing(List.of(host.id())), "", false, List.of(new Decision.Discard()));
    }
    if (uid.isEmpty() || !belongs(cluster, seen)) {
      return new Decision(roster, "", false, List.of());
    }
    boolean registered = host.active().containsKey(host.id());
    boolean unlisted = false;
    if (registered) {
      roster = RecoveryElection.commit(host, roster.of(cluster));
    }
    boolean admitted = registered && host.recoveryEpoch() == roster.epoch().number();
    if (admitted) {
      Status status = roster.status(host.id());
      unlisted = status == null;
      boolean behind = status != Status.MEMBER && !host.reclaimed();
      roster = roster.with(host.id(), node, behind ? Status.BEHIND : Status.MEMBER);
      if (!uid.equals(last.admittedUid())) {
        roster = noteOutside(host, roster, true).admitting(uid);
      }
    }
    boolean coordinator = admitted && isCoordinator(host, roster);
    if (coordinator || !host.quorum()) {
      roster = losses.check(now, roster, host.live(), seen.nodeUid(), coordinator);
    }
    List<Decision.Act> acts = new ArrayList<>();
    if (coordinator) {
      for (var claim : host.claims().entrySet()) {
        roster = claim.getValue().applyTo(roster, claim.getKey(), seen.nodeHost());
      }
      roster = describe(host, roster);
      maintain(now, host, roster, acts::add);
    }
    if (mustRenew(host, roster, seen.tokenCa()) && now - startedNanos >= RENEW_AFTER_NANOS) {
      acts.add(new Decision.Renew());
    } else {
      roster = election.step(now, host, roster, acts::add);
    }
    // An unlisted host may have been removed long ago, which only a quorum can tell it.
    return new Decision(roster, admitted ? uid : "", unlisted, acts);
  }

  /**
   * As {@link #decide}, for a worker node. It never changes the roster; see {@link WorkerClaim}.
   */
  public Decision follow(long now, HostFacts host, Observation seen) {
    Roster roster = seen.roster();
    String uid = seen.nodeUid().apply(node);
    if (isLost(now, host, roster, uid)) {
      return new Decision(roster, "", false, List.of(new Decision.Discard()));
    }
    if (!belongs(host.identity().cluster(), seen)) {
      return new Decision(roster, "", false, List.of());
    }
    boolean registered = host.active().containsKey(host.id());
    boolean admitted =
        registered
            && host.recoveryEpoch() == roster.epoch().number()
            && roster.status(host.id()) != null;
    // Only a token restores the limits of a worker that a recovery has lost.
    boolean renew =
        forgotten.nanos(now, !registered && host.recoveryEpoch() > 0 && host.quorum())
                >= RENEW_AFTER_NANOS
            || (mustRenew(host, roster, seen.tokenCa()) && now - startedNanos >= RENEW_AFTER_NANOS);
    return new Decision(
        roster, admitted ? uid : "", false, renew ? List.of(new Decision.Renew()) : List.of());
  }

  private boolean isLost(long now, HostFacts host, Roster roster, String uid) {
    return deleted.nanos(now, uid.isEmpty()) >= LossDetector.GRACE_NANOS
        || roster.excludes(host.id(), host.identity().cluster());
  }

  /** Call once the decision's roster is stored. */
  public void stored(long now, Decision decision) {
    last = decision;
    polledNanos = now;
  }

  /**
   * Whether this is the cluster that the nodes have chosen. The join Secret decides, or the roster
   * if the Secret was emptied.
   */
  private static boolean belongs(String cluster, Observation seen) {
    boolean emptied = seen.cluster().isEmpty() && seen.tokenCa().isEmpty();
    String chosen = emptied ? seen.roster().cluster() : seen.cluster();
    return chosen.isEmpty() || chosen.equals(cluster);
  }

  /** Voters keep the roster current; so does one more node, in case no node votes. */
  private static boolean isCoordinator(HostFacts host, Roster roster) {
    return host.quorum()
        && (host.voters().contains(host.id())
            || host.live().stream()
                .filter(id -> roster.hosts().containsKey(id) && !host.workers().contains(id))
                .limit(1)
                .anyMatch(host.id()::equals));
  }

  /**
   * Updates the roster from the registry. A recovered registry may have forgotten hosts, so none is
   * dropped until they had time to register.
   */
  private static Roster describe(HostFacts host, Roster roster) {
    Epoch epoch = roster.epoch();
    return noteOutside(host, roster, host.recovering())
        .withEpoch(new Epoch(epoch.number(), host.ca(), epoch.reserved(), epoch.bid()))
        .trimmed(host.active().keySet());
  }

  static Roster noteOutside(HostFacts host, Roster roster, boolean keepListed) {
    SortedSet<NodeId> outside = new TreeSet<>(host.active().keySet());
    if (keepListed) {
      outside.addAll(roster.outside());
    }
    return roster.withOutside(outside);
  }

  /**
   * Holds free blocks for as long as a node may be using them (INV-IPAM-1), and removes lost hosts.
   */
  private void maintain(long now, HostFacts host, Roster roster, Consumer<Decision.Act> act) {
    List<NodeId> dead =
        roster.lost().stream()
            .filter(id -> host.active().containsKey(id) && !host.live().contains(id))
            .toList();
    if (!host.voters().contains(host.id())) {
      if (!dead.isEmpty() && roster.outside().containsAll(host.voters())) {
        act.accept(
            report(
                "no node is a voter, so none can remove " + host.names(dead, roster),
                "run 'weft node remove' on " + host.names(host.voters(), roster)));
      }
      return;
    }
    List<NodeId> behind = roster.select(Status::isBehind);
    if (!behind.isEmpty()) {
      act.accept(
          report(
              "no new address block is leased until the recovered registry has reached "
                  + host.names(behind, roster),
              DELETE_NODE));
      if (now - holdNanos >= 0) {
        holdNanos = now + Duration.ofMillis(host.quarantineMillis()).toNanos() / 8;
        act.accept(new Decision.Hold(new ClusterCommands.HoldBlocks(host.recoveryEpoch(), true)));
      }
    } else if (host.recovering() && roster.outside().isEmpty()) {
      act.accept(new Decision.Hold(new ClusterCommands.HoldBlocks(host.recoveryEpoch(), false)));
    }
    dead.forEach(id -> act.accept(new Decision.Remove(id)));
  }

  private static boolean mustRenew(HostFacts host, Roster roster, String tokenCa) {
    return host.recoveryEpoch() < roster.epoch().number()
        && tokenCa.equals(roster.epoch().ca())
        && !host.identity().believes(tokenCa)
        && roster.select(Status::isCertified).stream().anyMatch(id -> !id.equals(host.id()));
  }

  static Decision.Report report(String message, String remedy) {
    return new Decision.Report(Problem.warn("kubernetes-recovery", message, remedy));
  }
}
