package io.weft.overlay.agent.links;

import com.google.protobuf.ByteString;
import io.weft.gossip.Member;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.core.GossipInput;
import io.weft.gossip.link.LinkCore;
import io.weft.gossip.link.LinkEffects;
import io.weft.gossip.link.LinkInput;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.Transport;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.proto.Hello;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps peers to links. Messages take the direct link if there is one, and otherwise a relayed one.
 */
public final class Links {
  public static final String CONFINED =
      "traffic between the regions is confined to region gateways";

  static final String YIELDED = "another agent has this host's key";

  private final HostContext context;
  private final LinkCore core;
  private final LinkLevels levels;
  private final InstanceFence fence;
  private final Routing routing;
  private final SeedDials seeds;
  private final LinkHealth health;
  private final TreeMap<NodeId, Long> relayedOf = new TreeMap<>();

  private final TreeMap<NodeId, Long> linkOf = new TreeMap<>();

  /** Every open link of a member, also one that is not, or no longer, the chosen one. */
  private final TreeMap<Long, NodeId> peerOf = new TreeMap<>();

  /** Inputs and signals are queued so that the core is never re-entered. */
  private final Deque<LinkInput> inputs = new ArrayDeque<>();

  private final Deque<Runnable> notifications = new ArrayDeque<>();

  /** The source of each accepted direct link. */
  private final TreeMap<Long, InetAddress> sources = new TreeMap<>();

  /** The stalled direct links for which a replacement is being dialled. */
  private final TreeMap<NodeId, Long> replacing = new TreeMap<>();

  private long revision;
  private boolean stepping;
  private boolean yielded;

  private final LinkEffects effects =
      new LinkEffects() {
        @Override
        public void dial(long linkId, PeerAddress address, @Nullable NodeId expected) {
          PeerAddress to = expected == null ? address : seeds.nextDial(expected, address);
          String obstacle = obstacle(to, expected);
          if (obstacle != null) {
            feed(new LinkInput.DialFailed(linkId, obstacle));
            return;
          }
          if (expected == null) {
            seeds.dialling(linkId, to);
          }
          context.out().dial(linkId, to, expected);
        }

        @Override
        public void close(long linkId) {
          context.out().closeLink(linkId);
        }

        @Override
        public void linkUp(NodeId peer, long linkId) {
          use(peer, linkId);
        }

        @Override
        public void refused(NodeId peer) {
          notifications.addLast(() -> context.gossip(new GossipInput.LinkRefused(peer)));
        }

        @Override
        public void linkDown(NodeId peer, String cause) {
          lost(peer, cause);
          Long relayed = relayedOf.get(peer);
          if (relayed != null) {
            use(peer, relayed);
          }
        }
      };

  public Links(HostContext context, RegistryReplica replica, Routing routing) {
    this.routing = routing;
    this.seeds = new SeedDials(context);
    this.health = new LinkHealth(context, routing, this);
    this.levels = new LinkLevels(context, replica);
    this.context = context;
    this.fence = new InstanceFence(context.self);

    this.core =
        new LinkCore(context.options.gossip(), context.self, context.random, context.budget);
  }

  public void step(LinkInput input) {
    switch (input) {
      case LinkInput.Dialed d -> {
        peerOf.put(d.linkId(), d.peer());
        levels.opened(d.linkId(), d.peer(), fence.hello(d.peer()));
        seeds.answered(d);
        if (replacing.containsKey(d.peer())) {
          fence.hold(d);
          return;
        }
      }
      case LinkInput.Accepted a -> {
        peerOf.put(a.linkId(), a.peer());
        Hello.Builder hello = fence.hello(a.peer());
        if (!LinkOutput.isRelayed(a.linkId())) {
          sources.put(a.linkId(), a.from().ip());
          hello.setObservedIp(ByteString.copyFrom(a.from().ip().getAddress()));
        }
        levels.opened(a.linkId(), a.peer(), hello);
      }
      case LinkInput.Closed c -> {
        peerOf.remove(c.linkId());
        sources.remove(c.linkId());
        levels.closed(c.linkId());
      }
      case LinkInput.Want w -> {
        seeds.advertised(w.peer(), w.address());
        revision++;
      }
      case LinkInput.Unwant u -> revision++;
      case LinkInput.Seed s -> {}
      case LinkInput.DialFailed f -> seeds.failed(f);
      case LinkInput.Evidence e -> {}
      case LinkInput.Timer t -> {}
    }
    feed(fence.filter(input));
  }

  private void feed(@Nullable LinkInput input) {
    if (input == null) {
      return;
    }
    inputs.addLast(input);
    if (stepping) {
      return;
    }
    stepping = true;
    while (!inputs.isEmpty() || !notifications.isEmpty()) {
      if (!inputs.isEmpty()) {
        apply(inputs.removeFirst());
        endFailedReplacements();
      } else {
        notifications.removeFirst().run();
      }
    }
    stepping = false;
  }

  /**
   * Handles relayed links here, and passes other inputs to the link core. The core knows only
   * direct links, so it keeps dialling while a relayed one is in use.
   */
  private void apply(LinkInput input) {
    switch (input) {
      case LinkInput.Accepted a when LinkOutput.isRelayed(a.linkId()) -> {
        dropRelayed(a.peer(), "replaced by a link over another route");
        relayedOf.put(a.peer(), a.linkId());
        if (!isUp(a.peer())) {
          use(a.peer(), a.linkId());
        }
      }
      case LinkInput.Closed c when LinkOutput.isRelayed(c.linkId()) ->
          relayedOf.keySet().stream()
              .filter(peer -> relayedLink(peer) == c.linkId())
              .findAny()
              .ifPresent(peer -> dropRelayed(peer, c.cause()));
      case LinkInput.Unwant u -> {
        dropRelayed(u.peer(), "no longer needed");
        core.step(context.now(), input, effects);
      }

      default -> core.step(context.now(), input, effects);
    }
  }

  private void dropRelayed(NodeId peer, String cause) {
    Long link = relayedOf.remove(peer);
    if (link != null) {
      LinkOutput.close(context, link);
      if (link.equals(linkOf.get(peer))) {
        lost(peer, cause);
      }
    }
  }

  private void use(NodeId peer, long linkId) {
    if (linkOf.put(peer, linkId) == null) {
      notifications.addLast(() -> context.bus.publish(new Signal.LinkUp(peer)));
    }
    health.clear(peer);
    changed(peer);
  }

  private void lost(NodeId peer, String cause) {
    if (linkOf.remove(peer) != null) {
      notifications.addLast(() -> context.bus.publish(new Signal.LinkDown(peer, cause)));
    }
    health.clear(peer);
    changed(peer);
  }

  private void changed(NodeId peer) {
    revision++;
    routing.setNeighbour(peer, works(peer) && directLink(peer) >= 0);
  }

  /** Why the address must not be dialled, or null. */
  private @Nullable String obstacle(PeerAddress to, @Nullable NodeId peer) {
    if (yielded) {
      return YIELDED;
    }
    if (peer != null && to.equals(context.options.address())) {
      return "the peer advertises this host's own address";
    }
    boolean allowed =
        peer == null
            ? context.options.seeds().contains(to) || routing.seedAllowed(to)
            : routing.mayDial(peer);
    return allowed ? null : CONFINED;
  }

  void runDue() {
    if (core.nextDeadlineNanos() <= context.now()) {
      step(new LinkInput.Timer());
    }
    if (health.nextDeadlineNanos() <= context.now()) {
      health.expire().forEach(this::changed);
    }
  }

  long nextDeadlineNanos() {
    return Math.min(core.nextDeadlineNanos(), health.nextDeadlineNanos());
  }

  /** The member at the other end, or null when the link is unknown or a joiner's. */
  public @Nullable NodeId peerOf(long linkId) {
    return peerOf.get(linkId);
  }

  /** The connected peers, sorted by ID. */
  public List<NodeId> up() {
    return List.copyOf(linkOf.keySet());
  }

  public boolean isUp(NodeId peer) {
    return linkOf.containsKey(peer);
  }

  /** The transport's ID of the direct link to the peer, or -1. */
  public long directLink(NodeId peer) {
    return core.linkOf(peer);
  }

  /** The ID of the relayed link to the peer, or -1. */
  public long relayedLink(NodeId peer) {
    return relayedOf.getOrDefault(peer, -1L);
  }

  /** Whether the link to the peer is up and not stalled. */
  public boolean works(NodeId peer) {
    return isUp(peer) && !health.isStalled(peer);
  }

  /** Checks the link now, because other traffic to the peer is being lost. */
  public void suspect(NodeId peer) {
    health.check(peer);
  }

  /**
   * Increases when a link opens, closes, stalls or recovers, or the wanted peers may have changed.
   */
  public long revision() {
    return revision;
  }

  /** Where the peer is known to accept links, such as the public side of a one-to-one NAT. */
  public PeerAddress dialAddress(NodeId peer, PeerAddress advertised) {
    return seeds.address(peer, signedAddress(peer, advertised));
  }

  /** The peers whose {@link #dialAddress} is a seed's address. */
  public List<NodeId> seedResponders() {
    return seeds.responders();
  }

  /** The seed address where the peer answered, unless it is known to advertise that address. */
  public Optional<PeerAddress> seedAddress(NodeId peer) {
    return seeds.answeredAt(peer);
  }

  /** Checks a suspect's port. Only its neighbours do, or a large cluster would flood it. */
  public void checkPort(Member suspect) {
    NodeId peer = suspect.id();
    if (core.isLinkedOrWanted(peer)) {
      PeerAddress to = dialAddress(peer, suspect.address());
      if (obstacle(to, peer) == null) {
        context.out().checkPort(peer, to);
      }
    }
  }

  /** Keeps a link to the member. */
  public void want(Member member) {
    step(new LinkInput.Want(member.id(), signedAddress(member.id(), member.address())));
  }

  private PeerAddress signedAddress(NodeId peer, PeerAddress fallback) {
    return Objects.requireNonNullElse(routing.reachability(peer).address(), fallback);
  }

  /** Whether the direct link shows the peer at another address than it advertises. */
  public boolean isTranslated(NodeId peer, PeerAddress advertised) {
    return !advertised.ip().equals(source(peer).orElse(dialAddress(peer, advertised).ip()));
  }

  /** The source address of the direct link, if the peer dialled it. */
  public Optional<InetAddress> source(NodeId peer) {
    return Optional.ofNullable(sources.get(directLink(peer)));
  }

  /** Closes a link; what still arrives on it is ignored. */
  public void close(long linkId, String cause) {
    LinkOutput.close(context, linkId);
    step(new LinkInput.Closed(linkId, cause));
  }

  /**
   * Replaces a stalled direct link that may have lost its NAT mapping. A peer that is only slow
   * responds on that link before it sends its hello on the new one, and the old link then drains.
   */
  public void replace(NodeId peer) {
    replacing.put(peer, directLink(peer));
    core.redial(context.now(), peer);
    endFailedReplacements();
  }

  private void endFailedReplacements() {
    if (!replacing.isEmpty()) {
      replacing.keySet().stream()
          .filter(peer -> !core.isDialling(peer))
          .toList()
          .forEach(this::endReplacement);
    }
  }

  /** Closes the old link if it is still silent, so that controllers resend what it lost. */
  private void endReplacement(NodeId peer) {
    Long old = replacing.remove(peer);
    if (old != null && old == directLink(peer) && !works(peer)) {
      close(old, "no response through the NAT");
    }
  }

  /** Closes all links to a revoked peer; messages still in flight are ignored. */
  public void cut(NodeId peer) {
    step(new LinkInput.Unwant(peer));
    for (var link : List.copyOf(peerOf.entrySet())) {
      if (link.getValue().equals(peer)) {
        close(link.getKey(), "the peer is revoked");
      }
    }
  }

  /** Returns false if there is no link or the message is too large. */
  public boolean send(NodeId peer, Channel channel, byte[] bytes) {
    Long link = linkOf.get(peer);
    if (link == null) {
      return false;
    }
    if (bytes.length > Transport.MAX_MESSAGE_BYTES) {
      // A step must not throw, so drop the message.
      context.event(
          "message-too-large", peer.shortForm(), channel + ", " + bytes.length + " bytes");
      return false;
    }
    levels.send(link, channel, bytes);
    return true;
  }

  /** Whether to process an inbound message; closes the link if its peer's level is too low. */
  boolean admit(long linkId, Channel channel, byte[] bytes) {
    Hello hello = levels.received(linkId, channel, bytes);
    NodeId peer = peerOf.get(linkId);
    if (!closeIfOutdated(linkId) && hello != null && peer != null) {
      greeted(linkId, peer, hello);
    }
    if (peer != null && linkOf.getOrDefault(peer, -1L) == linkId && health.clear(peer)) {
      changed(peer);
    }
    return peerOf.containsKey(linkId);
  }

  private void greeted(long linkId, NodeId peer, Hello hello) {
    if (hello.hasSenderMove() && hello.getSenderMove().getEpoch() >= fence.epoch(peer)) {
      fence.moved(peer, hello.getSenderMove());
    }
    for (long superseded : levels.below(peer, fence.epoch(peer))) {
      context.reject("LINK_OF_SUPERSEDED");
      close(superseded, "the host has moved to another machine");
    }
    if (peerOf.containsKey(linkId)) {
      LinkInput held = fence.release(linkId);
      if (held instanceof LinkInput.Dialed) {
        endReplacement(peer);
      }
      feed(held);
      context.bus.publish(new Signal.Greeted(peer, hello));
    }
  }

  /** A clone that has yielded keeps no links: they would displace the original's, and its keys. */
  public void yielded(boolean now) {
    yielded = now;
    if (yielded) {
      closeAll(YIELDED);
    }
  }

  public void closeAll(String cause) {
    List.copyOf(peerOf.keySet()).forEach(link -> close(link, cause));
  }

  public boolean hasYielded() {
    return yielded;
  }

  public InstanceFence fence() {
    return fence;
  }

  /** Closes the links to all peers below the cluster's feature level. */
  public void closeOutdated() {
    List.copyOf(peerOf.keySet()).forEach(this::closeIfOutdated);
  }

  private boolean closeIfOutdated(long linkId) {
    String reason = levels.refuseIfOutdated(linkId);
    if (reason != null) {
      close(linkId, reason);
    }
    return reason != null;
  }

  /** Whether the peer was refused for its feature level. */
  public boolean isOutdated(NodeId peer) {
    return levels.isRefused(peer);
  }

  /** The refused peers that are too old for a rolling upgrade. */
  public List<NodeId> belowOldestLevel() {
    return levels.belowOldest();
  }

  /** The feature level that the peer supports; empty unless it is connected. */
  public OptionalInt featureLevel(NodeId peer) {
    Long link = linkOf.get(peer);
    return link == null ? OptionalInt.empty() : levels.level(link);
  }

  public LinkCore core() {
    return core;
  }
}
