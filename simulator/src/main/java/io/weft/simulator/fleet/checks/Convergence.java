package io.weft.simulator.fleet.checks;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.registry.GossipEpochs;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.security.identity.NodeId;
import io.weft.simulator.checker.Exemption;
import io.weft.simulator.fleet.Violation;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The liveness checks: after faults end, all hosts that were not permanently removed must agree and
 * deliver every frame.
 */
public final class Convergence {
  public enum Extent {
    /** Membership and registry, except recent writes; usable while the workload runs. */
    AGREEMENT,
    /** Endpoints, forwarding entries and frames too. */
    ALL
  }

  /** A concurrent write has this many checks to reach every host. */
  private static final int MAX_LAG_CHECKS = 5;

  private static final int MAX_FINDINGS = 5;

  private final Fleet fleet;
  private final InvariantMonitor monitor;
  private final SortedSet<Integer> gone;
  private final ForwardingChecks forwarding;
  private final DnsChecker dns;
  private boolean reportedNoQuorum;

  /** The checks that have been counted. Polling for convergence is one check per run. */
  private final Set<String> counted = new TreeSet<>();

  /** By host: the generation and index at which its state hash last matched. */
  private final Map<Integer, List<Long>> hashed = new TreeMap<>();

  /** The registry's last index at recent checks, oldest first. */
  private final ArrayDeque<Long> lastEntries = new ArrayDeque<>();

  public Convergence(Fleet fleet, InvariantMonitor monitor, SortedSet<Integer> gone) {
    this.fleet = fleet;
    this.monitor = monitor;
    this.gone = gone;
    this.dns = new DnsChecker(fleet.findings());
    this.forwarding = new ForwardingChecks(fleet, monitor);
  }

  /**
   * The conditions that do not hold yet; empty once converged.
   *
   * @param explain false stops at the first finding
   */
  public List<Violation> missing(Extent extent, boolean explain) {
    lastEntries.addLast(monitor.truth().lastIndex());
    if (lastEntries.size() > MAX_LAG_CHECKS) {
      lastEntries.removeFirst();
    }
    long needed = extent == Extent.ALL ? lastEntries.getLast() : lastEntries.getFirst();
    Unmet missing = new Unmet(fleet, explain ? MAX_FINDINGS : 1);
    boolean quorum = !monitor.quorumDestroyed();
    if (!quorum && !reportedNoQuorum) {
      reportedNoQuorum = true;
      fleet
          .findings()
          .exempt(Exemption.QUORUM_LOST, "INV-MEM-5", "INV-RAFT-1", "INV-SEC-3", "INV-SEC-8");
      fleet.note("quorum is permanently lost: skipping the remaining registry checks");
    }
    List<FleetHost> core = new ArrayList<>();
    for (FleetHost host : fleet.hosts()) {
      if (host.running()) {
        core.add(host);
      } else if (comesBack(host) && quorum) {
        missing.add("INV-MEM-5", host, "is not running: " + host.phase());
      }
    }
    membership(core, missing);
    if (fleet.disruptions().since(0, _ -> true)) {
      exercised("INV-MEM-2");
      exercised("INV-MEM-5");
    }
    if (core.size() < fleet.hosts().size() || !fleet.disruptions().silenced().isEmpty()) {
      exercised("INV-MEM-1");
    }
    if (quorum) {
      if (counted.add("registry")) {
        List.of("INV-MEM-5", "INV-RAFT-1", "INV-SEC-3", "INV-SEC-8")
            .forEach(fleet.findings()::checked);
      }
      registry(core, needed, missing);
      monitor.departures.pending(core, missing);
    }
    if (extent == Extent.ALL && missing.found.isEmpty()) {
      endpoints(core, missing);
      forwarding.entries(core, missing);
      if (!missing.isFull()) {
        forwarding.frames(core, missing);
      }
      if (!missing.isFull()) {
        features(core, missing);
      }
    }
    return missing.found;
  }

  private void exercised(String invariant) {
    if (counted.add(invariant)) {
      fleet.findings().exercised(invariant);
    }
  }

  private void features(List<FleetHost> core, Unmet missing) {
    for (Lapse lapse : monitor.features().lapses()) {
      if (core.stream().anyMatch(peer -> monitor.mayIgnoreEither(lapse.host(), peer))) {
        fleet.findings().tolerated(Exemption.REPLICA_STALE, lapse.invariant());
      } else {
        missing.add(lapse.invariant(), lapse.host(), lapse.detail());
      }
    }
  }

  private boolean comesBack(FleetHost host) {
    boolean left = host.hasLeft() && fleet.disruptions().everLost(host.number);
    return host.running() || (!gone.contains(host.number) && !left);
  }

  private void membership(List<FleetHost> core, Unmet missing) {
    Map<FleetHost, Long> generations = LinkedHashMap.newLinkedHashMap(core.size());
    for (FleetHost host : core) {
      HostCore running = host.core();
      if (running != null) {
        generations.put(host, running.self().generation());
      }
    }
    for (FleetHost host : core) {
      HostCore running = host.core();
      if (running == null || missing.isFull()) {
        continue;
      }
      Map<NodeId, Member> view = LinkedHashMap.newLinkedHashMap(core.size());
      running.members().forEach(m -> view.put(m.id(), m));
      for (FleetHost other : core) {
        Member member = view.remove(other.identity());
        if (member == null) {
          missing.add("INV-MEM-5", host, "does not know host " + other.number);
        } else if (member.state() != MemberState.ALIVE) {
          missing.add("INV-MEM-2", host, "sees host " + other.number + " as " + member.state());
        } else if (member.generation() > generations.getOrDefault(other, Long.MAX_VALUE)) {
          missing.add("INV-MEM-3", host, "is ahead of host " + other.number + "'s generation");
        }
      }
      for (Member stranger : view.values()) {
        if (stranger.present()) {
          missing.add(
              "INV-MEM-1",
              host,
              "sees " + stranger.name() + " as " + stranger.state() + ", but it is gone");
        }
      }
    }
  }

  private void registry(List<FleetHost> core, long needed, Unmet missing) {
    RaftTruth truth = monitor.truth();
    boolean led = false;
    for (FleetHost host : core) {
      HostCore running = host.core();
      if (running == null) {
        continue;
      }
      EngineStatus.Role role = running.engine().role();
      led |= role == EngineStatus.Role.LEADER;
      boolean votes = role != EngineStatus.Role.STOPPED && role != EngineStatus.Role.JOINING;
      if (votes != truth.view().wantedVoters().contains(host.identity())) {
        missing.add(
            "INV-MEM-5",
            host,
            votes ? "is a voter but should not be" : "should be a voter but is not");
      }
      if (role == EngineStatus.Role.LEADER) {
        counted(host, running.engine().voterIds(), core, missing);
        redundancy(host, core, missing);
      }
      String hash = truth.hashAt(running.registryIndex());
      if (running.registryIndex() < needed) {
        missing.add(
            "INV-MEM-5",
            host,
            "has applied the registry up to index %d of %d"
                .formatted(running.registryIndex(), needed));
      } else if (hash != null && !missing.isFull() && !hasHash(host, running, hash)) {
        missing.add("INV-RAFT-1", host, "has a different registry state at the same index");
      }
      keyring(host, running, truth.view().gossipEpochs(), missing);
    }
    if (!led && !core.isEmpty()) {
      missing.add("INV-MEM-5", core.getFirst(), "the registry has no leader");
    }
  }

  private boolean hasHash(FleetHost host, HostCore core, String hash) {
    List<Long> position = List.of(host.life(), core.registryIndex());
    boolean same =
        position.equals(hashed.get(host.number))
            || ((RegistryState) core.registry()).stateHash().equals(hash);
    if (same) {
      hashed.put(host.number, position);
    }
    return same;
  }

  /**
   * Checks that the leader's configuration has every running host that should vote. A voter removed
   * while it was down may still consider itself one.
   */
  private void counted(FleetHost leader, List<NodeId> voters, List<FleetHost> core, Unmet missing) {
    List<NodeId> wanted = monitor.truth().view().wantedVoters();
    for (FleetHost host : core) {
      if (wanted.contains(host.identity()) && !voters.contains(host.identity())) {
        missing.add(
            "INV-MEM-5",
            host,
            "should be a voter, but host " + leader.number + " leads without it");
      }
    }
  }

  /**
   * Checks that the registry and the CA key depend on a single host only if the operator chose
   * that.
   */
  private void redundancy(FleetHost leader, List<FleetHost> core, Unmet missing) {
    RegistryView view = monitor.truth().view();
    VoterPolicy policy = view.voterPolicy();
    List<NodeId> live = core.stream().map(FleetHost::identity).filter(view::isAdmin).toList();
    if (live.size() >= 3
        && view.wantedVoters().size() < 3
        && policy.count() != 1
        && policy.pinned().isEmpty()) {
      missing.add("INV-MEM-5", leader, "is the only voter of " + live.size() + " hosts");
    }
    boolean replacementDue =
        2 * policy.replaceAfterMillis() <= fleet.scenario().expect().convergedWithinMillis();
    if (live.size() >= 2
        && view.wantsStandby()
        && view.wrappedCaKey(leader.identity()).isPresent()
        && view.standby().filter(id -> live.contains(id) || !replacementDue).isEmpty()) {
      missing.add("INV-MEM-5", leader, "has no live standby for the CA key");
    }
  }

  /** INV-SEC-3: each host holds exactly the registry's gossip keys. */
  private static void keyring(
      FleetHost host, HostCore running, GossipEpochs epochs, Unmet missing) {
    HostRecord.HeldKeys held = running.gossipKeys();
    if (held.used() != epochs.used() || !held.accepted().equals(epochs.accepted().keySet())) {
      missing.add(
          "INV-SEC-3",
          host,
          "has gossip keys %s and encrypts with %d, but the registry specifies %s and %d"
              .formatted(held.accepted(), held.used(), epochs.accepted().keySet(), epochs.used()));
    }
  }

  /** INV-SYN-1: all hosts agree on all endpoints. */
  private void endpoints(List<FleetHost> core, Unmet missing) {
    SortedMap<NodeId, List<EndpointRecord>> truth = new TreeMap<>();
    for (FleetHost host : core) {
      truth.put(
          host.identity(),
          Objects.requireNonNull(host.core()).ownRecords().stream()
              .sorted(Comparator.comparing(EndpointRecord::id))
              .toList());
    }

    for (FleetHost host : core) {
      HostCore running = host.core();
      if (running == null || missing.isFull()) {
        continue;
      }
      SortedMap<NodeId, List<EndpointRecord>> seen = running.liveEndpoints();
      truth.keySet().forEach(id -> seen.putIfAbsent(id, List.of()));
      SortedMap<NodeId, List<EndpointRecord>> due = new TreeMap<>(truth);
      for (FleetHost owner : core) {
        if (monitor.mayIgnore(host, owner)) {
          fleet.findings().exempt(Exemption.REPLICA_STALE, "INV-SYN-1");
          due.remove(owner.identity());
          seen.remove(owner.identity());
        } else {
          fleet.findings().checked("INV-SYN-1");
        }
      }
      if (!seen.equals(due)) {
        missing.add("INV-SYN-1", host, "has an incorrect view of the endpoints");
      } else if (fleet.audits(host)) {
        dns.wrongName(host.number, running, due.values().stream().flatMap(List::stream).toList())
            .ifPresent(name -> missing.add("INV-SYN-1", host, "has wrong DNS records for " + name));
      }
    }
  }

  /** INV-SEC-3: replaced keys are no longer accepted after draining. */
  public List<Violation> oldKeys() {
    Unmet missing = new Unmet(fleet, MAX_FINDINGS);
    for (FleetHost host : fleet.running()) {
      if (!fleet.audits(host)) {
        continue;
      }
      Map<InetAddress, Integer> accepted = monitor.acceptedKeys(host);
      for (FleetHost peer : fleet.running()) {
        int keys = accepted.getOrDefault(host.vtepOf(peer), 0);
        if (keys > 1) {
          missing.add(
              "INV-SEC-3", host, "still accepts %d keys of host %d".formatted(keys, peer.number));
        }
      }
    }
    return missing.found;
  }
}
