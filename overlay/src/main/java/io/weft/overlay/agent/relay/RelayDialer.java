package io.weft.overlay.agent.relay;

import io.weft.gossip.budget.Work;
import io.weft.gossip.link.PeerLink;
import io.weft.overlay.agent.control.Backoff;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.proto.RelayPacket.PacketType;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.RelayRoute;
import io.weft.overlay.agent.routing.Routing;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Opens a relayed link to each wanted, live peer without a direct path. It sends an echo request
 * over every route, and takes the one that replies first.
 */
public final class RelayDialer implements Controller {
  /** The head start of a direct dial. */
  private static final long DIRECT_MILLIS = 2_000;

  /** What each further dial in progress adds to a head start, since handshakes share the CPU. */
  private static final long HANDSHAKE_MILLIS = 100;

  private static final long MAX_HANDSHAKES_MILLIS = 6_000;

  /** The head start if only the peer's dial can succeed. */
  private static final long REVERSE_MILLIS = 300;

  /** The higher ID waits this much longer, to save a simultaneous handshake. */
  private static final long YIELD_MILLIS = 200;

  private static final long MIN_RETRY_MILLIS = 250;
  private static final long MAX_RETRY_MILLIS = 5_000;
  private static final long SHORTEN_MILLIS = 30_000;

  /** The mean pause between repeated route searches, over all peers. */
  private static final long SEARCH_MILLIS = 50;

  /** A link that violates confinement lasts this long, so that a joiner can find its region. */
  private static final long FORBIDDEN_MILLIS = 10_000;

  /** A NAT can drop a mapping silently, so a host behind one replaces a stalled link early. */
  private static final long NAT_REDIAL_MILLIS = 1_000;

  private final class Outage {
    final long sinceNanos = context.now();
    final long echoId = context.random.nextLong();
    long directLink = -1;
    long directSinceNanos;

    /** The links through this host's NAT that seemed to work when the direct link stalled. */
    List<Long> natLinks = List.of();

    boolean natLinksChecked;
    boolean confirmed;
    List<RelayRoute> tried = List.of();
    long triedNanos = sinceNanos;
    long searchNanos = sinceNanos;
    final Backoff retry = new Backoff(MIN_RETRY_MILLIS, MAX_RETRY_MILLIS);
  }

  private final HostContext context;
  private final Links links;
  private final Routing routing;
  private final Forwarder forwarder;
  private final RelayedLinks relayed;
  private final Review review;
  private TreeMap<NodeId, Outage> outages = new TreeMap<>();
  private List<NodeId> unreachable = List.of();

  public RelayDialer(ClusterContext cluster, Forwarder forwarder, RelayedLinks relayed) {
    this.context = cluster.context();
    this.links = cluster.links();
    this.routing = cluster.routing();
    this.forwarder = forwarder;
    this.relayed = relayed;
    this.review = new Review(cluster);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Forwarder.Delivered.class, this::delivered);
  }

  /** The live peers to which a direct link is wanted but cannot be had. */
  List<NodeId> unreachable() {
    return unreachable;
  }

  @Override
  public void runDue() {
    if (!review.begin()) {
      return;
    }
    TreeMap<NodeId, Outage> current = new TreeMap<>();
    List<NodeId> confirmed = new ArrayList<>();
    List<PeerLink> wanted = links.core().links();
    long queueNanos = queueNanos(wanted, routing);
    for (PeerLink link : wanted) {
      NodeId peer = link.id();

      if (routing.isPresent(peer) && !routing.hasDirectPath(peer)) {
        Outage outage = outages.computeIfAbsent(peer, _ -> new Outage());
        current.put(peer, outage);
        expireDirect(peer, outage);
        boolean dialling = !link.up() && routing.dialable(peer);
        // While the budget is spent, the direct dial may not even have started.
        outage.confirmed =
            outage.confirmed
                || (elapsed(
                        outage.sinceNanos + (dialling ? queueNanos : 0),
                        headStartMillis(link)
                            + (context.self.compareTo(peer) > 0 ? YIELD_MILLIS : 0))
                    && review.allows(Work.PROBE));
        if (outage.confirmed) {
          confirmed.add(peer);
          probe(peer, outage);
        }
      }
    }
    outages = current;
    unreachable = confirmed;
  }

  private long headStartMillis(PeerLink link) {
    if (link.up()) {
      // A link can seem forbidden only because the peer's labels have yet to arrive.
      return links.works(link.id()) ? DIRECT_MILLIS : 0;
    }
    return routing.dialable(link.id()) ? DIRECT_MILLIS : REVERSE_MILLIS;
  }

  /** How long a direct dial may wait for the handshakes of this host's other dials. */
  static long queueNanos(List<PeerLink> wanted, Routing routing) {
    long dials =
        wanted.stream()
            .filter(link -> !link.up() && routing.isPresent(link.id()))
            .filter(link -> routing.dialable(link.id()))
            .count();
    return Math.clamp(HANDSHAKE_MILLIS * (dials - 1), 0, MAX_HANDSHAKES_MILLIS)
        * HostContext.NANOS_PER_MILLI;
  }

  private void expireDirect(NodeId peer, Outage outage) {
    long link = links.directLink(peer);
    if (link != outage.directLink) {
      outage.directLink = link;
      outage.directSinceNanos = context.now();
      outage.natLinks = link < 0 ? List.of() : workingNatLinks();
      outage.natLinksChecked = false;
    }
    if (link < 0) {
      return;
    }
    if (!routing.directAllowed(peer)) {
      if (review.passed(outage.directSinceNanos + FORBIDDEN_MILLIS * HostContext.NANOS_PER_MILLI)) {
        links.close(link, Links.CONFINED);
      }
    } else if (routing.behindNat(context.self)
        && elapsed(outage.directSinceNanos, NAT_REDIAL_MILLIS)) {
      replaceIfNatWasReset(peer, outage);
    }
  }

  /**
   * A reset of the NAT stalls every link through it. While another one works, the peer is probably
   * just slow, and a handshake would add to its load. If only this link lost its mapping, a relayed
   * link or the keepalive closes it.
   */
  private void replaceIfNatWasReset(NodeId stalled, Outage outage) {
    List<NodeId> responsive =
        outage.natLinks.stream()
            .map(links::peerOf)
            .filter(Objects::nonNull)
            .filter(peer -> links.works(peer) && outage.natLinks.contains(links.directLink(peer)))
            .toList();
    if (responsive.isEmpty()) {
      links.replace(stalled);
    } else if (!outage.natLinksChecked) {
      // The check of all links that follows a stall is rate-limited, and may have been skipped.
      outage.natLinksChecked = true;
      responsive.forEach(links::suspect);
    }
  }

  /** Omits peers behind a NAT, which may be on this host's own LAN. */
  private List<Long> workingNatLinks() {
    if (!routing.behindNat(context.self)) {
      return List.of();
    }
    return links.up().stream()
        .filter(peer -> routing.hasDirectPath(peer) && !routing.behindNat(peer))
        .map(links::directLink)
        .toList();
  }

  private void probe(NodeId peer, Outage outage) {
    int hops = workingHops(peer);
    boolean works = hops != Integer.MAX_VALUE;
    if (works) {
      outage.retry.reset();
      if (hops == 1 || !elapsed(outage.triedNanos, SHORTEN_MILLIS)) {
        return;
      }
    }
    if (!review.allows(Work.PROBE) || !review.passed(outage.searchNanos)) {
      return;
    }
    if (!routing.searchesAll()) {
      // In a partition, each of hundreds of member updates invalidates the routes to every peer.
      pauseSearch(outage, outages.size());
    }
    List<RelayRoute> routes =
        routing.routes(peer).stream().filter(route -> route.relays().size() < hops).toList();
    if (!outage.tried.containsAll(routes)) {
      outage.retry.reset();
    } else if (!elapsed(outage.triedNanos, outage.retry.millis())) {
      return;
    } else {
      outage.retry.increase();
    }
    context.budget.charge(context.now(), Work.PROBE, routes.size());
    if (!routes.isEmpty()) {
      // A new route resets the backoff, and overload changes the routes constantly.
      long broken = outages.keySet().stream().filter(other -> !links.works(other)).count();
      pauseSearch(outage, broken * context.budget.stretch());
    }
    outage.tried = routes;
    outage.triedNanos = context.now();
    review.at(context.inMillis(outage.retry.millis()));
    for (RelayRoute route : routes) {
      forwarder.send(
          SourceRoute.of(context.self, route, peer).packet(PacketType.ECHO_REQUEST, outage.echoId));
    }
  }

  private void pauseSearch(Outage outage, long turns) {
    long endNanos = context.inMillis(Math.min(MAX_RETRY_MILLIS, SEARCH_MILLIS * turns));
    outage.searchNanos = Math.max(outage.searchNanos, endNanos);
  }

  private void delivered(Forwarder.Delivered reply) {
    NodeId peer = routing.resolve(reply.back().destination());
    if (peer == null || reply.packet().getType() != PacketType.ECHO_REPLY) {
      return;
    }
    Outage outage = outages.get(peer);
    if (outage != null
        && outage.echoId == reply.packet().getId()
        && outage.tried.stream()
            .anyMatch(route -> SourceRoute.of(context.self, route, peer).equals(reply.back()))
        && reply.back().relays().size() < workingHops(peer)
        && !relayed.isOpening(peer)
        && context.affords(Work.HANDSHAKE, 1)) {
      relayed.open(peer, reply.back());
    }
  }

  /** The number of relays on the working relayed link; the maximum value if there is none. */
  private int workingHops(NodeId peer) {
    int hops = relayed.via(peer).size();
    return hops > 0 && links.works(peer) ? hops : Integer.MAX_VALUE;
  }

  private boolean elapsed(long sinceNanos, long millis) {
    return review.passed(
        sinceNanos + millis * context.budget.stretch() * HostContext.NANOS_PER_MILLI);
  }

  @Override
  public long nextDeadlineNanos() {
    return review.nextNanos();
  }
}
