package io.weft.overlay.agent.relay;

import io.weft.gossip.budget.Work;
import io.weft.gossip.link.PeerLink;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.proto.RelayPacket.PacketType;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.RelayRoute;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.time.Deadline;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/**
 * In a large cluster, tries every relay in turn for a wanted peer that no computed route reaches.
 */
public final class RelayDiscovery implements Controller {
  /** The head start of direct dials and computed routes. */
  private static final long DELAY_MILLIS = 4_000;

  private static final long ROUND_MILLIS = 1_000;
  private static final int RELAYS_PER_ROUND = 32;

  /** The pause between passes. A failed peer, which is probably dead, gets only one pass. */
  private static final long REPEAT_MILLIS = 30_000;

  private final class Search {
    final List<NodeId> untried = new ArrayList<>();
    Deadline next = context.timeout(DELAY_MILLIS);
    boolean started;
  }

  private final HostContext context;
  private final Links links;
  private final Routing routing;
  private final Forwarder forwarder;
  private final Review review;
  private TreeMap<NodeId, Search> searches = new TreeMap<>();
  private long nextAdoptionNanos = Long.MIN_VALUE;

  public RelayDiscovery(ClusterContext cluster, Forwarder forwarder) {
    this.context = cluster.context();
    this.links = cluster.links();
    this.routing = cluster.routing();
    this.forwarder = forwarder;
    this.review = new Review(cluster);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Forwarder.Delivered.class, d -> delivered(d.packet().getType(), d.back()));
  }

  @Override
  public void runDue() {
    if (!review.begin() || routing.searchesAll()) {
      return;
    }
    TreeMap<NodeId, Search> current = new TreeMap<>();
    List<PeerLink> wanted = links.core().links();
    long queueNanos = RelayDialer.queueNanos(wanted, routing);
    for (PeerLink link : wanted) {
      NodeId peer = link.id();
      if (!links.works(peer) && routing.dialable(peer)) {
        Search search = searches.computeIfAbsent(peer, _ -> new Search());
        current.put(peer, search);
        if (review.passed(search.next.nanos() + (search.started ? 0 : queueNanos))
            && review.allows(Work.PROBE)) {
          round(peer, search);
        }
      }
    }
    searches = current;
  }

  private void round(NodeId peer, Search search) {
    if (search.untried.isEmpty()) {
      if (search.started && !routing.isPresent(peer)) {
        return;
      }
      search.started = true;
      search.untried.addAll(routing.present());
      Collections.shuffle(search.untried, context.random);
      search.untried.addAll(routing.discovered());
      search.untried.removeIf(
          id -> id.equals(peer) || id.equals(context.self) || !routing.willRelay(id));
    }
    for (int i = 0; i < RELAYS_PER_ROUND && !search.untried.isEmpty(); i++) {
      context.budget.charge(context.now(), Work.PROBE, 1);
      RelayRoute route = new RelayRoute(List.of(search.untried.removeLast()));
      forwarder.send(
          SourceRoute.of(context.self, route, peer).packet(PacketType.DISCOVERY_REQUEST, 0));
    }
    search.next =
        Deadline.at(context.inMillis(search.untried.isEmpty() ? REPEAT_MILLIS : ROUND_MILLIS));
    review.at(search.next.nanos());
  }

  /** Both ends link to the relay. Many may work, so each adopts one new relay per round. */
  private void delivered(PacketType type, SourceRoute back) {
    if ((type != PacketType.DISCOVERY_REQUEST && type != PacketType.DISCOVERY_REPLY)
        || back.relays().size() != 1) {
      return;
    }
    NodeId relay = routing.resolve(back.relays().getFirst());
    if (relay == null) {
      return;
    }
    if (!routing.discovered().contains(relay)) {
      if (context.now() < nextAdoptionNanos) {
        return;
      }
      nextAdoptionNanos = context.inMillis(ROUND_MILLIS);
      routing.addDiscovered(relay);
    }
    context.bus.publish(new Signal.NeedLink(relay));
    if (type == PacketType.DISCOVERY_REQUEST) {
      forwarder.send(back.packet(PacketType.DISCOVERY_REPLY, 0));
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return review.nextNanos();
  }
}
