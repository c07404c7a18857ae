package io.weft.overlay.agent.relay;

import com.google.protobuf.ByteString;
import io.weft.gossip.budget.Work;
import io.weft.gossip.core.GossipEffects;
import io.weft.overlay.agent.access.Budget;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.links.LinkOutput;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.proto.RelayPacket;
import io.weft.overlay.agent.proto.RelayPacket.PacketType;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.time.Deadline;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This host's ends of relayed links. Each is a TLS stream over a fixed route; it closes when the
 * route breaks, and shortly after a direct link opens.
 */
public final class RelayedLinks implements Controller {
  private static final long KEEPALIVE_MILLIS = 5_000;
  private static final long SILENCE_MILLIS = 15_000;

  /** Time for the messages in flight when a direct link takes over. */
  private static final long LINGER_MILLIS = 2_000;

  /**
   * The limit on pending handshakes per last hop, which is all that is known of a client before its
   * handshake.
   */
  private static final int MAX_HANDSHAKES = 32;

  private record Key(SourceRoute route, long id) {}

  private final class Circuit {
    final long linkId = nextLinkId--;
    final NodeIdentity identity = context.identity;
    final Key key;
    final NodeId peer;
    final boolean client;
    final MessageStream stream;

    /** The direct link that this one replaces, or -1. */
    final long replaces;

    boolean established;
    long keepaliveNanos = Long.MAX_VALUE;
    Deadline silence = context.timeout(SILENCE_MILLIS);
    long lingerNanos = Long.MAX_VALUE;
    @Nullable String failure;

    Circuit(Key key, NodeId peer, boolean client) {
      this.key = key;
      this.peer = peer;
      this.client = client;
      stream = new MessageStream(context.out().newStream(client));
      replaces = links.directLink(peer);
    }
  }

  private final HostContext context;
  private final PeerAccess access;
  private final Links links;
  private final Routing routing;
  private final Directory directory;
  private final Forwarder forwarder;
  private final Map<Key, Circuit> circuits = new LinkedHashMap<>();
  private final Map<Long, Circuit> byLink = new TreeMap<>();
  private final Review review;
  private long nextLinkId = LinkOutput.FIRST_RELAYED_ID;

  public RelayedLinks(ClusterContext cluster, Forwarder forwarder) {
    this.context = cluster.context();
    this.access = cluster.access();
    this.links = cluster.links();
    this.routing = cluster.routing();
    this.directory = cluster.directory();
    this.forwarder = forwarder;
    this.review = new Review(cluster);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(
        Forwarder.Delivered.class,
        d -> delivered(new Key(d.back(), d.packet().getId()), d.packet()));
    bus.on(LinkOutput.Send.class, this::send);
    bus.on(
        LinkOutput.Close.class, close -> fail(byLink.get(close.linkId()), "closed by this side"));
  }

  /** The names of the relays on the link to the peer, in order; empty if it is direct or down. */
  public List<String> via(NodeId peer) {
    Circuit circuit = byLink.get(links.relayedLink(peer));
    return circuit == null || links.directLink(peer) >= 0 ? List.of() : names(circuit);
  }

  private List<String> names(Circuit circuit) {
    return relays(circuit).stream().map(directory::nameOf).toList();
  }

  private List<NodeId> relays(Circuit circuit) {
    return circuit.key.route().relays().stream()
        .map(routing::resolve)
        .filter(Objects::nonNull)
        .toList();
  }

  boolean isOpening(NodeId peer) {
    return handshakes().anyMatch(c -> c.client && c.peer.equals(peer));
  }

  private Stream<Circuit> handshakes() {
    return circuits.values().stream().filter(c -> !c.established && c.failure == null);
  }

  void open(NodeId peer, SourceRoute route) {
    Circuit circuit = add(new Key(route, context.random.nextLong()), peer, true);
    try {
      transmit(circuit, PacketType.OPEN, circuit.stream.flush());
    } catch (IOException e) {
      fail(circuit, String.valueOf(e.getMessage()));
    }
  }

  private Circuit add(Key key, NodeId peer, boolean client) {
    Circuit circuit = new Circuit(key, peer, client);
    circuits.put(key, circuit);
    byLink.put(circuit.linkId, circuit);
    review.at(circuit.silence.nanos());
    return circuit;
  }

  private void delivered(Key key, RelayPacket packet) {
    Circuit circuit = circuits.get(key);
    if (packet.getType() == PacketType.OPEN && circuit == null) {
      circuit = accept(key);
    }
    if (packet.getType() == PacketType.RESET) {
      fail(circuit, "closed by the peer or a relay");
    } else if (packet.getType() == PacketType.OPEN || packet.getType() == PacketType.DATA) {
      if (circuit == null) {
        reset(key);
      } else if (circuit.failure == null) {
        receive(circuit, packet.getPayload());
      }
    }
  }

  /**
   * Accepts an inbound relayed link, or returns null. If both ends open at once, the lower ID wins.
   */
  private @Nullable Circuit accept(Key key) {
    NodeId peer = routing.resolve(key.route().destination());
    Long lastHop = key.route().hosts().get(1);
    if (peer == null
        || key.route().relays().isEmpty()
        || (context.self.compareTo(peer) < 0 && isOpening(peer))
        || handshakes().filter(c -> c.key.route().hosts().get(1).equals(lastHop)).count()
            >= MAX_HANDSHAKES
        || !withinBudget(key.route())
        || !context.affords(Work.HANDSHAKE, 1)) {
      return null;
    }
    return add(key, peer, false);
  }

  /**
   * A worker can invent the hosts before it on a route, so the nearest one pays for the handshake.
   */
  private boolean withinBudget(SourceRoute back) {
    return back.hosts().stream()
        .skip(1)
        .map(routing::resolve)
        .filter(Objects::nonNull)
        .filter(access::isWorker)
        .findFirst()
        .map(worker -> access.allows(worker, Budget.RELAYED_HANDSHAKES))
        .orElse(true);
  }

  private void receive(Circuit circuit, ByteString chunk) {
    try {
      circuit.stream.receive(chunk);
      if (circuit.client && !circuit.established && routing.hasDirectPath(circuit.peer)) {
        fail(circuit, "the direct link works");
      }
      transmit(circuit, PacketType.DATA, circuit.stream.flush());
      if (!circuit.established && circuit.failure == null && circuit.stream.peer() != null) {
        establish(circuit);
      }
      if (circuit.established) {
        // The client's keepalive normally resets the server's timer.
        circuit.keepaliveNanos = context.inMillis(KEEPALIVE_MILLIS * (circuit.client ? 1 : 2));
        circuit.silence = context.timeout(SILENCE_MILLIS);
        review.at(circuit.keepaliveNanos);
        circuit.stream.read((channel, bytes) -> {
          context.bus.deliver(new HostInput.Message(circuit.linkId, channel, bytes));
          takeOver(circuit);
        });
      }
    } catch (IOException e) {
      context.reject("RELAYED_LINK_FAILED");
      fail(circuit, String.valueOf(e.getMessage()));
    }
  }

  private void establish(Circuit circuit) throws IOException {
    if (!circuit.peer.equals(circuit.stream.peer())) {
      throw new IOException("another host answered");
    }
    if (!circuit.identity.equals(context.identity)) {
      throw new IOException("this host's certificates have just changed");
    }
    circuit.established = true;
    circuit
        .stream
        .peerRole()
        .ifPresent(role -> context.bus.deliver(new PeerAccess.Certified(circuit.peer, role)));
    handshakes()
        .filter(c -> c.client && c.peer.equals(circuit.peer))
        .forEach(c -> fail(c, "duplicate"));
    context.event(
        "link-relayed",
        directory.nameOf(circuit.peer),
        "no direct link; relayed through " + String.join(", ", names(circuit)));
    context.bus.deliver(
        new HostInput.Accepted(circuit.linkId, circuit.peer, GossipEffects.RELAYED));
    takeOver(circuit);
  }

  /**
   * Closes the direct link that a relayed link replaces. The client would have aborted the
   * handshake if the older direct link worked.
   */
  private void takeOver(Circuit circuit) {
    if (circuit.replaces >= 0
        && links.directLink(circuit.peer) == circuit.replaces
        && links.relayedLink(circuit.peer) == circuit.linkId) {
      links.close(circuit.replaces, "replaced by a relayed link");
    }
  }

  private void send(LinkOutput.Send message) {
    Circuit circuit = byLink.get(message.linkId());
    if (circuit == null || circuit.failure != null) {
      return;
    }
    try {
      circuit.stream.write(
          message.channel(), message.bytes(), chunk -> transmit(circuit, PacketType.DATA, chunk));
    } catch (IOException e) {
      fail(circuit, String.valueOf(e.getMessage()));
    }
  }

  private void transmit(Circuit circuit, PacketType type, byte[] bytes) {
    if (bytes.length > 0
        && circuit.failure == null
        && !forwarder.send(circuit.key.route().packet(type, circuit.key.id(), bytes))) {
      fail(circuit, "no link to the first relay");
    }
  }

  private void reset(Key key) {
    forwarder.send(key.route().packet(PacketType.RESET, key.id()));
  }

  /** Closing is deferred, so that a sender never sees its link go down during the call. */
  private void fail(@Nullable Circuit circuit, String cause) {
    if (circuit != null && circuit.failure == null) {
      circuit.failure = cause;
      review.at(context.now());
    }
  }

  @Override
  public void runDue() {
    if (!review.begin()) {
      return;
    }
    for (Circuit circuit : List.copyOf(circuits.values())) {
      check(circuit);
      String failure = circuit.failure;
      if (failure != null) {
        circuits.remove(circuit.key);
        byLink.remove(circuit.linkId);
        reset(circuit.key);
        context.bus.deliver(new HostInput.Closed(circuit.linkId, failure));
      }
    }
  }

  private void check(Circuit circuit) {
    if (!circuit.established || !routing.hasDirectPath(circuit.peer)) {
      circuit.lingerNanos = Long.MAX_VALUE;
    } else if (circuit.lingerNanos == Long.MAX_VALUE) {
      circuit.lingerNanos = context.inMillis(LINGER_MILLIS);
      context.event("link-direct", directory.nameOf(circuit.peer), "the direct link is up");
    }
    List<NodeId> relays = relays(circuit);
    if (review.passed(circuit.lingerNanos)) {
      fail(circuit, "replaced by a direct link");
    } else if (review.passed(circuit.silence.nanos())) {
      fail(circuit, "peer keepalive timed out");
    } else if (relays.isEmpty() || links.directLink(relays.getFirst()) < 0) {
      fail(circuit, "no link to the first relay");
    } else if (review.passed(circuit.keepaliveNanos)) {
      circuit.keepaliveNanos = Long.MAX_VALUE;
      links.suspect(circuit.peer);
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return review.nextNanos();
  }
}
