package io.weft.overlay.agent.replication;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.agent.topology.Topology;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** This host's view of the registry's voters, including whether it is one. */
public final class Voters {
  /** The registry role that a non-voter advertises. */
  static final String CLIENT = "client";

  /** The role that a leaving host advertises, so that it is not promoted to voter. */
  public static final String LEAVING = "leaving";

  private final Directory directory;
  private final Links links;
  private final Topology topology;
  private final NodeId self;
  private final PeerAccess access;
  private final RegistryReplica replica;
  private final SortedMap<NodeId, HostRecord> claimedVoters;
  private final LeaderClaims claims = new LeaderClaims();
  private EngineStatus status = EngineStatus.STOPPED;
  private boolean leaving;
  private boolean voteUnknown;
  private @Nullable String logFailure;

  Voters(
      NodeId self,
      Directory directory,
      Links links,
      Topology topology,
      RegistryReplica replica,
      PeerAccess access) {
    this.access = access;
    this.replica = replica;
    this.self = self;
    this.directory = directory;
    this.links = links;
    this.topology = topology;
    claimedVoters = directory.hostIndex().subset(host -> isVoterRole(host.registryRole()));
  }

  public void engineChanged(EngineStatus newStatus) {
    status = newStatus;
  }

  /** Why the engine waits for its disk, or null. */
  public @Nullable String logFailure() {
    return logFailure;
  }

  public void logFailure(@Nullable String cause) {
    logFailure = cause;
  }

  public void leaving() {
    leaving = true;
  }

  public boolean isLeaving() {
    return leaving;
  }

  public EngineStatus status() {
    return status;
  }

  /** Whether the local Raft engine has joined as a voter, and so accepts commands. */
  public boolean engineServes() {
    return switch (status.role()) {
      case FOLLOWER, CANDIDATE, LEADER -> true;
      case STOPPED, JOINING -> false;
    };
  }

  /**
   * Whether the local Raft engine believes that it is part of a quorum. An engine without a leader
   * may be isolated or removed, so requests then go to the other voters.
   */
  public boolean engineFollows() {
    return switch (status.role()) {
      case LEADER -> true;
      case FOLLOWER -> status.leader().isPresent();
      case STOPPED, JOINING, CANDIDATE -> false;
    };
  }

  /** Whether the local engine acts as a voter without a leader, despite a link to the leader. */
  public boolean missesLinkedLeader() {
    return engineServes()
        && !engineFollows()
        && voterHosts().entrySet().stream()
            .anyMatch(e -> e.getValue().registryRole().equals("leader") && links.isUp(e.getKey()));
  }

  /** Set from the start of a join or restart until the engine has joined or left. */
  public void voteUnknown(boolean unknown) {
    voteUnknown = unknown;
  }

  /** Whether a quorum may depend on this host. A leader counts a joiner before it knows. */
  public boolean mayHaveVote() {
    return engineServes() || voteUnknown;
  }

  public boolean leads() {
    return status.role() == EngineStatus.Role.LEADER;
  }

  /** The registry role that this host advertises. */
  public String ownRole() {
    if (leaving && !engineServes()) {
      return LEAVING;
    }
    return switch (status.role()) {
      case STOPPED, JOINING -> CLIENT;
      case FOLLOWER, CANDIDATE -> "follower";
      case LEADER -> "leader";
    };
  }

  static boolean isVoterRole(String role) {
    return role.equals("follower") || role.equals("leader");
  }

  /** Whether a host's engine serves, by its own record, and the configuration here includes it. */
  public boolean votes(NodeId id) {
    HostRecord record = directory.host(id);
    boolean serves =
        id.equals(self) ? engineServes() : record != null && isVoterRole(record.registryRole());
    return serves && (!engineFollows() || status.voterIds().contains(id));
  }

  /** Returns whether a voter's claim to lead has just been superseded. */
  boolean updateLeaderClaims() {
    return claims.update(
        voterHosts().entrySet().stream()
            .filter(voter -> voter.getValue().registryRole().equals("leader"))
            .map(Map.Entry::getKey)
            .toList());
  }

  boolean isFormerLeader(@Nullable NodeId voter) {
    return voter != null && claims.isSuperseded(voter, topology::canReach);
  }

  /** A reachable voter: the leader at first, then in turn; null if there is none. */
  public @Nullable NodeId reachableVoter(int attempt) {
    List<NodeId> candidates = new ArrayList<>();
    for (var entry : voterHosts().entrySet()) {
      if (topology.canReach(entry.getKey()) && !isFormerLeader(entry.getKey())) {
        if (entry.getValue().registryRole().equals("leader")) {
          candidates.addFirst(entry.getKey());
        } else {
          candidates.add(entry.getKey());
        }
      }
    }
    return candidates.isEmpty()
        ? null
        : candidates.get(Math.floorMod(attempt - 1, candidates.size()));
  }

  /**
   * A reachable voter that advertises a later recovery epoch than this host's, or null. Candidates
   * are tried in turn, since one may be wrong, or lack the CA key to prove its epoch.
   */
  @Nullable NodeId ofLaterEpoch(int turn) {
    long known = RecoveryEpoch.of(replica.index());
    List<NodeId> found = new ArrayList<>();
    for (var entry : voterHosts().entrySet()) {
      if (RecoveryEpoch.of(entry.getValue().registryIndex()) > known
          && topology.canReach(entry.getKey())
          && !isFormerLeader(entry.getKey())) {
        found.add(entry.getKey());
      }
    }
    return found.isEmpty() ? null : found.get(Math.floorMod(turn, found.size()));
  }

  /**
   * The other admins that advertise being voters and have not left. Voters of an earlier recovery
   * epoch do not count.
   */
  public SortedMap<NodeId, HostRecord> voterHosts() {
    TreeMap<NodeId, HostRecord> found = new TreeMap<>();
    claimedVoters.forEach((id, host) -> {
      if (!access.mayBeWorker(id)
          && RecoveryEpoch.of(host.registryIndex()) >= RecoveryEpoch.of(replica.index())) {
        found.put(id, host);
      }
    });
    return found;
  }

  /**
   * Dials one host that claims to be a voter but is not known to be an admin. A stale replica may
   * have missed a voter's join or promotion, which its certificate shows.
   */
  void dialClaimedVoter(int turn) {
    List<NodeId> claimants = claimedVoters.keySet().stream().filter(access::mayBeWorker).toList();
    if (!claimants.isEmpty()) {
      topology.demand(claimants.get(Math.floorMod(turn, claimants.size())));
    }
  }

  /** The known voters and their Raft roles, by ID. */
  public SortedMap<NodeId, String> roles() {
    TreeMap<NodeId, String> roles = new TreeMap<>();
    voterHosts().forEach((id, host) -> roles.put(id, host.registryRole()));
    if (engineServes()) {
      roles.keySet().retainAll(status().voterIds());
      status().voterIds().forEach(id -> roles.putIfAbsent(id, "follower"));
      roles.put(self, ownRole());
    }
    return roles;
  }

  /**
   * Whether the live members still form a quorum without this host. A demoted voter does not count:
   * if it is removed first, the smaller configuration may need this host's vote (INV-MEM-5).
   */
  public boolean dispensable() {
    Set<NodeId> ids = new TreeSet<>(status.voterIds());
    if (!engineServes()) {
      ids.addAll(voterHosts().keySet());
    }
    ids.add(self); // the status can predate its promotion
    long others =
        ids.stream()
            .filter(id -> !awaitsRemoval(id))
            .flatMap(id -> directory.member(id).stream())
            .filter(Member::present)
            .count();
    return others * 2 > ids.size();
  }

  /** An engine that does not serve may never update its configuration, so gossip decides then. */
  private boolean awaitsRemoval(NodeId voter) {
    return !replica.view().wantedVoters().contains(voter)
        && (engineServes() || claimedVoters.containsKey(voter));
  }

  /** Whether any other member is there. */
  public boolean othersPresent() {
    return directory.others().stream().anyMatch(Member::present);
  }

  /** The names of the voters that this host has no link to or does not hear from, for messages. */
  String unreachableVoters() {
    List<NodeId> ids = engineServes() ? status.voterIds() : replica.view().wantedVoters();
    List<String> names = new ArrayList<>();
    for (NodeId id : ids) {
      // A link over a cut seems to be up for longer than its peer seems alive.
      boolean silent = directory.member(id).filter(m -> m.state() != MemberState.ALIVE).isPresent();
      if (!id.equals(self) && (silent || !topology.canReach(id))) {
        names.add(directory.nameOf(id));
      }
    }
    names.sort(null);
    return String.join(", ", names);
  }

  /** Whether the registry can be written from here, as far as this host knows. */
  public boolean quorumInReach() {
    return engineFollows() || (!engineServes() && reachableVoter(1) != null);
  }
}
