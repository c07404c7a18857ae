package io.weft.overlay.agent.voters;

import io.weft.gossip.Member;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Ignored;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.agent.replication.Voters;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.agent.voters.VoterChoice.Candidate;
import io.weft.overlay.agent.voters.VoterChoice.Eligibility;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.voters.VoterCommands;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@link VoterChoice} on the leader and proposes the result, so every change needs a quorum.
 */
public final class VoterController implements Controller {

  private final HostContext context;
  private final Directory directory;
  private final Voters voters;
  private final RegistryReplica replica;
  private final Proposer proposer;
  private final BrokenPaths paths;
  private final AdminLiveness liveness;
  private boolean proposing;

  public VoterController(ClusterContext cluster) {
    this.context = cluster.context();
    this.liveness = new AdminLiveness(cluster);
    this.directory = cluster.directory();
    this.voters = cluster.voters();
    this.replica = cluster.replica();
    this.proposer = cluster.proposer();
    this.paths = new BrokenPaths(cluster);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.PeerChanged.class, p -> liveness.memberChanged(p.member()));
  }

  /** Called periodically on every voter, and once after it stops voting. */
  void checkLiveness() {
    liveness.refresh();
  }

  /** Called periodically on the leader. */
  void choose() {
    RegistryView view = replica.view();
    if (!view.created() || proposing) {
      return;
    }
    List<NodeId> wanted = view.wantedVoters();
    paths.refresh(wanted);
    boolean mayImprove =
        settled(view)
            && ((paths.isStable() && !liveness.isDisputed())
                || !view.voterPolicy().pinned().isEmpty());
    List<NodeId> chosen =
        VoterChoice.of(candidates(view), wanted, context.self, view.voterPolicy(), mayImprove);
    if (!chosen.equals(wanted)
        && liveness.confirm(chosen.stream().filter(id -> !wanted.contains(id)).toList())) {
      proposing = true;
      proposer.submit(
          new VoterCommands.SetWantedVoters(chosen), new Ignored<>(() -> proposing = false));
    }
  }

  /** The longest-standing live host, if a standby is needed and the voters are not changing. */
  Optional<NodeId> nextStandby() {
    RegistryView view = replica.view();
    if (proposing || !view.wantsStandby() || hasStandby(view) || !settled(view)) {
      return Optional.empty();
    }
    return view.hosts().stream()
        .filter(host -> view.isAdmin(host.id()) && !host.id().equals(context.self))
        .filter(host -> eligibility(host) == Eligibility.FIT)
        .min(Comparator.comparingLong(Host::sinceMillis))
        .map(Host::id);
  }

  /**
   * Whether the cluster has a standby. A failed standby keeps its place for as long as a failed
   * voter would.
   */
  private boolean hasStandby(RegistryView view) {
    return view.standby()
        .flatMap(view::host)
        .map(this::eligibility)
        .filter(eligibility -> eligibility != Eligibility.LOST)
        .isPresent();
  }

  /** Whether exactly the selected voters vote, and each holds the CA key. */
  private boolean settled(RegistryView view) {
    List<NodeId> wanted = view.wantedVoters();
    return new TreeSet<>(voters.status().voterIds()).equals(new TreeSet<>(wanted))
        && wanted.stream().allMatch(voter -> view.wrappedCaKey(voter).isPresent());
  }

  private List<Candidate> candidates(RegistryView view) {
    TreeMap<NodeId, Member> members = new TreeMap<>();
    directory.others().forEach(member -> members.put(member.id(), member));
    List<Candidate> candidates = new ArrayList<>();
    for (Host host : view.hosts()) {
      if (!view.isAdmin(host.id())) {
        continue;
      }
      boolean self = host.id().equals(context.self);
      Member member = members.get(host.id());
      Eligibility eligibility =
          self ? (voters.isLeaving() ? Eligibility.LEAVING : Eligibility.FIT) : eligibility(host);
      if (eligibility != null) {
        SortedMap<String, String> labels =
            self ? directory.ownLabels() : member == null ? new TreeMap<>() : member.labels();
        candidates.add(
            new Candidate(
                host.id(),
                eligibility,
                labels.getOrDefault(Routing.REGION_LABEL, ""),
                labels.getOrDefault(Routing.ZONE_LABEL, ""),
                paths.unreachableFrom(host.id())));
      }
    }
    return candidates;
  }

  /** Returns null for a host that has left. */
  private @Nullable Eligibility eligibility(Host host) {
    return switch (liveness.stateOf(host.id())) {
      case ALIVE -> {
        var record = directory.host(host.id());
        if (record != null && record.registryRole().equals(Voters.LEAVING)) {
          yield Eligibility.LEAVING;
        }
        boolean known = record != null && directory.hasPublicKey(host.id());
        yield known ? Eligibility.FIT : Eligibility.AWAY;
      }
      case SUSPECT -> Eligibility.AWAY;
      case LEFT -> null;
      case FAILED -> {
        long graceMillis = replica.view().voterPolicy().replaceAfterMillis();
        boolean recent = liveness.awayNanos(host.id()) < graceMillis * HostContext.NANOS_PER_MILLI;
        // The delay saves copying the log, which a host that was never promoted needs anyway.
        boolean pending =
            replica.view().wantedVoters().contains(host.id())
                && !voters.status().voterIds().contains(host.id());
        // A pinned voter is never replaced automatically.
        boolean pinned = replica.view().voterPolicy().pinned().contains(host.id());
        yield (recent && !pending) || pinned ? Eligibility.AWAY : Eligibility.LOST;
      }
    };
  }
}
