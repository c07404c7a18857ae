package io.weft.simulator.fleet;

import io.weft.gossip.IpText;
import io.weft.gossip.Member;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.core.GossipCounts;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.request.Refusal;
import io.weft.security.identity.NodeId;
import io.weft.security.keyring.GossipKeyring;
import io.weft.simulator.checker.Checker;
import io.weft.simulator.history.Operation;
import io.weft.simulator.scenario.Marks;
import io.weft.vxlan.desired.DesiredState;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Sees into every host at once and knows the truth. What is a matter of safety is judged as it
 * happens, or four times a virtual second; what is a matter of liveness by {@link Convergence}
 * after the faults have ended.
 */
final class Judge {
  private final Fleet fleet;
  private final RaftTruth truth;
  private final List<Violation> violations = new ArrayList<>();
  private final SortedMap<String, Long> marks = new TreeMap<>();
  private final Measures measures;
  private final AddressJudge addresses;
  private final TunnelJudge tunnels;
  private final MemberJudge members;
  private final FrameWays ways;
  private final FrameJudge frames;
  private final RotationJudge rotations;
  private final DeletionJudge deletions;
  private final DialJudge dials;
  private boolean over;

  /** Those of which a host has run. */
  private final SortedSet<String> regions = new TreeSet<>();

  private @Nullable FleetHost speaking;

  /** By host and its life, as a core counts from 0. */
  private final SortedMap<String, GossipCounts> counts = new TreeMap<>();

  Judge(Fleet fleet) {
    this.fleet = fleet;
    this.measures = new Measures(fleet);
    this.truth =
        new RaftTruth(
            fleet.configuration(Map.of()).registry().quarantineMillis(),
            (invariant, detail) -> violated(invariant, speaking, detail));
    this.addresses = new AddressJudge(fleet, truth);
    this.tunnels = new TunnelJudge(fleet);
    this.members = new MemberJudge(fleet);
    this.ways = new FrameWays(fleet);
    this.frames = new FrameJudge(fleet, ways);
    this.rotations = new RotationJudge(fleet, ways);
    this.deletions = new DeletionJudge(fleet);
    this.dials = new DialJudge(fleet);
  }

  RaftTruth truth() {
    return truth;
  }

  FrameWays ways() {
    return ways;
  }

  Measures measures() {
    return measures;
  }

  List<Violation> violations() {
    return violations;
  }

  SortedMap<String, Long> marks() {
    met("leader-changed", truth.leaderChanges() - 1);
    GossipCounts all = counts.values().stream().reduce(new GossipCounts(0, 0), GossipCounts::plus);
    met("delta-truncated", all.deltasCutShort());
    met("refutation-withheld", all.refutationsWithheld());
    return marks;
  }

  private void met(String name, long times) {
    if (times > 0) {
      marks.put(name, times);
    }
  }

  void mark(String name) {
    if (!Marks.ALL.contains(name)) {
      throw new IllegalArgumentException("no mark " + name); // scenarios could not expect it
    }
    marks.merge(name, 1L, Long::sum);
  }

  void violated(String invariant, @Nullable FleetHost host, String detail) {
    violated(fleet.world().nowNanos(), invariant, host, detail);
  }

  /** What is found out only now was so at another time. */
  void violated(long atNanos, String invariant, @Nullable FleetHost host, String detail) {
    if (invariant.startsWith("INV-") && !fleet.scenario().expect().judges(invariant)) {
      return;
    }
    int number = host == null ? 0 : host.number;
    String cause = AddressText.canonical(detail);
    String text = number == 0 ? cause : "host " + number + ": " + cause;
    violations.add(new Violation(invariant, atNanos, text));
    fleet.observer().event(fleet.world().nowNanos(), "violation", number, invariant + " " + cause);
    fleet.world().halt();
  }

  /** Has checkers of the chaos suite judge the history so far. */
  void judgeHistory(Checker... checkers) {
    List<Operation> told = fleet.history().history();
    for (Checker checker : checkers) {
      checker
          .check(told)
          .violations()
          .forEach(v -> violated(v.timeNanos(), v.invariant(), null, v.detail()));
    }
  }

  void thrown(FleetHost host, Throwable error) {
    thrown("core-threw", host, error);
  }

  private void thrown(String by, FleetHost host, Throwable error) {
    StackTraceElement[] stack = error.getStackTrace();
    violated(by, host, error + (stack.length == 0 ? "" : " at " + stack[0] + " " + more(stack)));
  }

  private static String more(StackTraceElement[] stack) {
    StringBuilder text = new StringBuilder();
    for (int i = 1; i < Math.min(stack.length, 8); i++) {
      text.append("< ").append(stack[i]).append(' ');
    }
    return text.toString();
  }

  void engineFailed(FleetHost host, RuntimeException error) {
    if (!(error instanceof UncheckedIOException)) { // a full disk is no fault of its own
      thrown("engine-threw", host, error);
    }
    measures.count("engine-task-failed");
    fleet.world().trace().add(9);
    fleet
        .observer()
        .event(fleet.world().nowNanos(), "engine-task-failed", host.number, error.toString());
  }

  /** Whether the host's present process is not its first, and younger than this. */
  boolean restartedWithin(FleetHost host, long nanos) {
    long restarted = ways.restartedNanos(host);
    return restarted >= 0 && fleet.world().nowNanos() - restarted < nanos;
  }

  // --- what happens ---

  void started(FleetHost host) {
    event("started", host, "");
    ways.started(host);
    frames.started(host);
  }

  void stopped(FleetHost host, boolean silently) {
    measures.stopped(host);
    event("stopped", host, silently ? "with its machine" : "the process");
    tunnels.stopped(host);
    ways.stopped(host);
    if (!silently) {
      frames.stopped(host);
    }
    dials.stopped(host);
  }

  void wiped(FleetHost host) {
    event("wiped", host, "");
  }

  /** The run is: that its processes are taken away is no part of it. */
  void over() {
    over = true;
  }

  private void event(String kind, FleetHost host, String detail) {
    fleet.world().trace().add(kind);
    if (!over) {
      fleet.observer().event(fleet.world().nowNanos(), kind, host.number, detail);
    }
  }

  void emitted(FleetHost host, HostEvent event) {
    fleet.world().trace().add(event.type());
    fleet
        .observer()
        .event(
            fleet.world().nowNanos(),
            event.type(),
            host.number,
            event.subject() + ": " + event.cause());
    switch (event.type()) {
      case "member-failed" -> {
        mark("host-failed");
        measures.failed(host, event.subject());
      }
      case "member-rejoined" -> mark("host-rejoined");
      case "member-alive" -> mark("suspicion-refuted");
      case "member-left" -> mark("host-left");
      case "host-removed" -> {
        mark("host-removed");
        frames.removed(event.subject());
        rotations.removed(event.subject());
      }
      case "feature-level-raised" -> mark("feature-level-raised");
      case "certificate-renewed" -> mark("certificate-renewed");
      case "ca-retired" -> mark("ca-rotated");
      case "registry-diverged", "registry-rolled-back" ->
          violated("INV-RAFT-1", host, event.cause());
      case "host-returns" -> mark("host-returned");
      case "endpoint-given-up" -> mark("endpoint-given-up");
      case "lease-granted" -> mark("block-leased");
      case "key-rotated" -> mark("tunnel-rekeyed");
      case "tunnel-keyed" -> mark("tunnel-up");
      case "gossip-key-removed" -> mark("gossip-key-rotated");
      default -> {}
    }
  }

  void refused(FleetHost host, Refusal refusal) {
    event("refused", host, refusal.kind() + " " + refusal.message());
    if (refusal.kind() == Refusal.Kind.NO_QUORUM) {
      mark("minority-refused");
    }
  }

  void attached(FleetHost host, LocalEndpoint endpoint) {
    event(
        "attached",
        host,
        String.join(", ", endpoint.record().ips().stream().map(IpText::of).toList()));
    mark("endpoint-attached");
    addresses.check();
  }

  void sent(int from, int to, @Nullable Channel channel, int bytes) {
    measures.sent(from, bytes);
    if (channel == null) {
      int budget =
          fleet.host(from).config().gossip().tuning().datagramBudgetBytes()
              + GossipKeyring.OVERHEAD_BYTES;
      if (bytes > budget) {
        violated(
            "INV-SYN-3",
            fleet.host(from),
            "a datagram of %d bytes; the budget is %d".formatted(bytes, budget));
      }
    }
  }

  void dialled(FleetHost host, long linkId, PeerAddress to) {
    measures.count("dials");
    dials.dialled(host, linkId, to);
  }

  void dialAnswered(FleetHost host, long linkId, boolean isOpen) {
    dials.answered(host, linkId, isOpen);
  }

  // --- the registry ---

  void committed(FleetHost host, long index, long timeMillis, byte[] command) {
    speaking = host;
    fleet.world().trace().add(index);
    if (truth.committed(fleet.world().nowNanos(), index, timeMillis, command) && aRegionIsDown()) {
      mark("region-outlived");
    }
    speaking = null;
  }

  /** Whether no host of some region runs any more, although others do. */
  private boolean aRegionIsDown() {
    SortedSet<String> up = new TreeSet<>();
    for (FleetHost each : fleet.running()) {
      String region = each.spec.region();
      if (region != null) {
        up.add(region);
      }
    }
    regions.addAll(up);
    return !up.isEmpty() && up.size() < regions.size();
  }

  void clockShown(FleetHost host, long millis) {
    truth.shown(host.identity(), fleet.world().nowNanos(), millis);
  }

  void restored(FleetHost host, long index, byte[] snapshot) {
    speaking = host;
    truth.restored(index, snapshot);
    if (index > 0) {
      mark("snapshot-restored");
    }
    speaking = null;
  }

  void engineChanged(FleetHost host, EngineStatus status) {
    speaking = host;
    fleet.world().trace().add(status.term());
    truth.engineChanged(host.identity(), status);
    event(
        "registry-role",
        host,
        "%s in term %d, voters %s"
            .formatted(
                status.role(),
                status.term(),
                String.join(",", status.voterIds().stream().map(NodeId::shortForm).toList())));
    fleet.world().trace().add(status.role().name());
    speaking = null;
  }

  // --- addresses ---

  /** A user takes an endpoint away; or it stays, as that was refused. */
  void detached(String endpointId, boolean goes) {
    ways.detached(endpointId, goes);
  }

  void endpointsChanged() {
    addresses.changed();
  }

  // --- the data plane ---

  void planned(FleetHost host, DesiredState desired) {
    tunnels.planned(host, desired);
  }

  void applied(FleetHost host, DesiredState desired) {
    tunnels.applied(host, desired);
    kernelChanged(host);
  }

  /** Under how many keys a host takes frames of a peer, as last planned. */
  int acceptedKeys(FleetHost host, InetAddress peer) {
    return tunnels.accepted(host, peer);
  }

  /** A host is told to replace the keys of its tunnels. */
  void rotating(FleetHost host) {
    rotations.rotating(host);
  }

  void kernelChanged(FleetHost host) {
    SortedMap<String, Integer> vnis = new TreeMap<>();
    for (LocalEndpoint endpoint : host.disk().local.endpoints()) {
      vnis.put(endpoint.record().id(), endpoint.record().vni());
    }
    host.kernel().checkNetworks(vnis);
    rotations.changed(host);
  }

  // --- looking around ---

  /** Looks into every host. */
  void look() {
    fleet.observer().passed(fleet.world().nowNanos());
    addresses.look();
    members.look();
    frames.look();
    deletions.look();
    for (FleetHost host : fleet.hosts()) {
      HostCore core = host.core();
      if (core != null && host.running()) {
        look(host, core);
      }
    }
  }

  private void look(FleetHost host, HostCore core) {
    counts.put(host.number + "/" + host.life(), core.gossipCounts());
    boolean recorded = fleet.observer().wantsViews();
    Map<Integer, String> view = new TreeMap<>();
    for (Member member : core.members()) {
      members.check(host, member);
      FleetHost subject = recorded ? fleet.byId(member.id()) : null;
      if (subject != null && subject != host) {
        view.put(subject.number, member.state().name().toLowerCase(Locale.ROOT));
      }
    }
    if (recorded) {
      fleet.observer().view(fleet.world().nowNanos(), host.number, view);
    }
  }
}
