package io.weft.overlay.agent.paths;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.paths.proto.CandidateOffer;
import io.weft.overlay.agent.paths.proto.PathMessage;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.tunnels.TunnelController;
import io.weft.overlay.agent.underlay.UnderlayInput;
import io.weft.overlay.records.DriverKind;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.records.UdpPeers;
import io.weft.overlay.tunnelhealth.SelectedPath;
import io.weft.overlay.tunnelhealth.WatchedPeer;
import io.weft.security.identity.NodeId;
import io.weft.security.keyring.GossipKeyring;
import io.weft.security.tunnel.TunnelKeyStatus;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.TunnelPath;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Connects path selection and relaying to the tunnels, the plan and the operator. */
public final class PathController implements Controller {
  /** How long new keys wait for a path before they try the default one. */
  private static final long KEY_HOLD_MILLIS = 4_000;

  /**
   * How long new keys wait for a path on a detour, where the old keys may still work and the new
   * ones would not.
   */
  private static final long DETOUR_KEY_HOLD_MILLIS = 60_000;

  private final ClusterContext cluster;
  private final HostContext context;
  private final TunnelController tunnels;
  private final OwnAddresses local;
  private final ProbeTransport transport;
  private final PathMachines machines;
  private final Circuits circuits;
  private final ExpectedDetours expected;
  private final SavedDetours saved;
  private final ProbeResponder responder;

  /** The peers whose new outbound SA is held, and since when. */
  private final LinkedHashMap<NodeId, Long> heldKeys = new LinkedHashMap<>();

  /** Offers that arrived before their sender's host record, as they do after a restart. */
  private final Map<NodeId, CandidateOffer> earlyOffers = new TreeMap<>();

  /** The {@code clear} driver has no paths to choose from. */
  private final boolean enabled;

  private long routingRevision;
  private long localRevision;

  public PathController(ClusterContext cluster, GossipKeyring keyring, TunnelController tunnels) {
    this.cluster = cluster;
    context = cluster.context();
    enabled = context.options.driver() != DriverKind.CLEAR;
    this.tunnels = tunnels;
    local = new OwnAddresses(context);
    var authenticator = new ProbeAuthenticator(cluster, keyring);
    transport = new ProbeTransport(cluster, authenticator, local);
    expected = new ExpectedDetours(context);
    saved = new SavedDetours(context);
    machines = new PathMachines(cluster, tunnels, transport, expected, saved);
    circuits = new Circuits(context, cluster.routing()::isPresent, cluster.access()::isWorker);
    responder = new ProbeResponder(cluster, authenticator, transport, machines, circuits);
  }

  @Override
  public void subscribe(Bus bus) {
    tunnels.holdOutboundIf(this::holdKeys);
    bus.on(
        HostInput.PathProbe.class,
        datagram -> {
          ProbeTransport.Received received = transport.open(datagram);
          if (received != null) {
            received(received.from(), received.message());
          }
        });
    bus.onMessage(
        RegistryMessage.BodyCase.PATH,
        (peer, message) -> received(new Neighbour(peer, null), message.getPath()));
    bus.on(UnderlayInput.FormerDetours.class, former -> saved.restore(former.peers()));
    bus.on(UnderlayInput.Bound.class, bound -> local.bound(bound.address()));
    bus.on(UnderlayInput.Paths.class, paths -> machines.measured(paths.statuses(), enabled));
    bus.on(UnderlayInput.FrameSources.class, frames -> machines.framesFrom(frames.sources()));
    bus.on(HostInput.PlanApplied.class, plan -> circuits.applied(plan.version()));
    bus.on(Signal.LinkUp.class, link -> machines.find(link.peer()).ifPresent(PathProber::linkUp));
    bus.on(Signal.LinkDown.class, link -> earlyOffers.remove(link.peer()));
    bus.on(Signal.MembersChanged.class, _ -> membersChanged());
    bus.on(
        Signal.PeerGone.class,
        gone -> {
          machines.close(gone.peer());
          circuits.remove(gone.peer());
        });
  }

  private void received(Neighbour from, PathMessage message) {
    if (!enabled) {
      return;
    }
    switch (message.getBodyCase()) {
      case REQUEST -> responder.received(from, message.getRequest());
      case RESPONSE -> transport.received(from, message.getResponse());
      case OFFER -> offered(from.id(), message.getOffer());

      case BODY_NOT_SET -> {}
    }
  }

  private void offered(NodeId peer, CandidateOffer offer) {
    machines
        .open(peer)
        .ifPresentOrElse(prober -> prober.offered(offer), () -> earlyOffers.put(peer, offer));
  }

  /**
   * Records the source of authenticated gossip, unless it is the advertised address. That would
   * prove nothing, because a NAT does not translate responses.
   */
  public void gossipFrom(NodeId peer, InetAddress source) {
    HostRecord host = cluster.directory().host(peer);
    if (host != null && !host.vtep().equals(source)) {
      machines.get(peer).or(() -> machines.update(peer)).ifPresent(m -> m.gossipFrom(source));
    }
  }

  /** The peers with which this host requests ESP in UDP. */
  public UdpPeers udpPeers() {
    return machines.udpPeers();
  }

  /** The latest changes of a peer's path, oldest first. */
  public List<PathTransition> transitions(NodeId peer) {
    return machines.get(peer).map(PathMachine::transitions).orElse(List.of());
  }

  private void membersChanged() {
    machines.refresh();
    if (!enabled || routingRevision == cluster.routing().revision()) {
      return;
    }
    routingRevision = cluster.routing().revision();
    if (!cluster.routing().gateways().isEmpty()) {
      for (TunnelKeyStatus keys : tunnels.statuses()) {
        if (!cluster.routing().directAllowed(keys.peer())) {
          machines.open(keys.peer());
        }
      }
    }
    machines.forEach(PathProber::routesChanged);
  }

  /**
   * Returns whether to hold back a peer's new outbound SA. Frames under a new SA would be lost
   * until there is a path and its relays know the SPI.
   */
  private boolean holdKeys(NodeId peer) {
    machines.update(peer);
    CandidateOffer early = earlyOffers.remove(peer);
    if (early != null) {
      offered(peer, early);
    }
    if (enabled && isFirstKey(peer) && machines.isDoubtful(peer)) {
      machines.open(peer);
    }
    if (isReady(peer)) {
      return false;
    }
    machines
        .find(peer)
        .ifPresent(
            prober -> {
              prober.need();
              prober.search();
            });
    heldKeys.putIfAbsent(peer, context.now());
    return true;
  }

  private boolean isFirstKey(NodeId peer) {
    return tunnels.keys(peer).outbound() == null;
  }

  private boolean isReady(NodeId peer) {
    PathProber prober = machines.find(peer).orElse(null);
    if (prober == null) {
      return true;
    }
    boolean needsProof =
        isFirstKey(peer)
            && (machines.isDoubtful(peer) || !machines.get(peer).orElseThrow().isDefault());
    return (!needsProof || prober.isVerified())
        && tunnels.outboundSpis(peer).stream().allMatch(prober::forwards);
  }

  @Override
  public void runDue() {

    if (localRevision != local.revision()) {
      localRevision = local.revision();
      machines.forEach(PathProber::searchIfIndirect);
    }
    for (var held = heldKeys.entrySet().iterator(); held.hasNext(); ) {
      Map.Entry<NodeId, Long> entry = held.next();
      if (isReady(entry.getKey()) || context.now() >= releaseNanos(entry)) {
        held.remove();
        tunnels.releaseOutbound(entry.getKey());
      }
    }
    machines.runDue();
    circuits.runDue();
    expected.runDue();
    saved.runDue();
  }

  @Override
  public boolean isDirty() {
    return localRevision != local.revision() || !heldKeys.isEmpty();
  }

  @Override
  public long nextDeadlineNanos() {
    long next = Math.min(machines.nextDeadlineNanos(), circuits.nextDeadlineNanos());
    next = Math.min(next, Math.min(expected.nextDeadlineNanos(), saved.nextDeadlineNanos()));
    return heldKeys.isEmpty()
        ? next
        : heldKeys.entrySet().stream().mapToLong(this::releaseNanos).reduce(next, Math::min);
  }

  private long releaseNanos(Map.Entry<NodeId, Long> held) {
    boolean detour = machines.wasOnDetour(held.getKey());
    return held.getValue()
        + (detour ? DETOUR_KEY_HOLD_MILLIS : KEY_HOLD_MILLIS) * HostContext.NANOS_PER_MILLI;
  }

  /** Where the data plane is to send a peer's frames. */
  public TunnelPath path(NodeId peer) {
    return cluster.directory().isAliased(peer) && !machines.isOnDetour(peer)
        ? new Neighbour(peer, null).hop()
        : machines.get(peer).map(PathMachine::path).orElse(TunnelPath.HOME);
  }

  /** Adds the relay table to a plan, and the detours that a kernel must be told to accept. */
  public DesiredState addedTo(DesiredState plan) {
    Set<InetAddress> handles = new LinkedHashSet<>();
    if (context.options.driver() == DriverKind.KERNEL) {
      Stream.concat(expected.peers().stream(), saved.peers().stream())
          .map(cluster.directory()::tunnelHandle)
          .filter(Objects::nonNull)
          .forEach(handles::add);
    }
    return enabled ? plan.withRelays(circuits.entries()).withExpectedDetours(handles) : plan;
  }

  /** Records the version of this step's plan. */
  public void planned(long version) {
    circuits.planned(version);
  }

  /** The peer with the path that was selected for it. */
  public WatchedPeer withPath(WatchedPeer peer) {
    HostRecord host = cluster.directory().host(peer.id());
    return machines.isOnDetour(peer.id())
        ? peer.withPath(machines.get(peer.id()).orElseThrow().selected())
        : host == null ? peer : peer.withPath(SelectedPath.direct(host.vtep()));
  }

  /** How many tunnels of other hosts pass through this one, counting each direction. */
  public int circuits() {
    return circuits.size();
  }

  /** A relay is normal between NATs and between confined regions; elsewhere it hides a fault. */
  @Override
  public void problems(Consumer<Problem> report) {
    List<String> peers = new ArrayList<>();
    Routing routing = cluster.routing();
    for (PathMachine machine : machines.all()) {
      NodeId peer = machine.peer;
      if (!machine.selected().isDirect()
          && routing.isPresent(peer)
          && routing.directAllowed(peer)
          && !(routing.behindNat(peer) && routing.behindNat(context.self))
          && !tunnels.isIdle(peer)) {
        peers.add(cluster.directory().nameOf(peer));
      }
    }
    if (!peers.isEmpty()) {
      String more = peers.size() > 1 ? " and " + (peers.size() - 1) + " more" : "";
      report.accept(
          Problem.warn(
              "tunnels-indirect",
              "traffic to " + peers.getFirst() + more + " uses a relay or the TLS link",
              "see 'weft tunnels'; for a direct path, allow UDP port %d in both directions and check for packet loss"
                  .formatted(context.options.espPort())));
    }
  }
}
