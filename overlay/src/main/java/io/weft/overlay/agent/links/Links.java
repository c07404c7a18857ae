package io.weft.overlay.agent.links;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.link.LinkCore;
import io.weft.gossip.link.LinkEffects;
import io.weft.gossip.link.LinkInput;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.Transport;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.proto.Hello;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.security.identity.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Which link leads to which peer; messages go by peer, the transport knows only links. */
public final class Links {

  private final HostContext context;
  private final LinkCore core;
  private final LinkLevels levels;
  private final InstanceFence fence;

  private final TreeMap<NodeId, Long> linkOf = new TreeMap<>();

  /** Every open link of a member, also one that is not, or no longer, the chosen one. */
  private final TreeMap<Long, NodeId> peerOf = new TreeMap<>();

  /**
   * A signal leads to further inputs; both wait their turn, so that the core is never stepped from
   * within its own step.
   */
  private final Deque<LinkInput> inputs = new ArrayDeque<>();

  private final Deque<Runnable> news = new ArrayDeque<>();

  /** The newest dial of each seed, whose peer is unknown, and why the one before it failed. */
  private record SeedDial(long linkId, String lastCause) {}

  /** As many as the core has seeds; those that answer go. */
  private final TreeMap<PeerAddress, SeedDial> seedDials = new TreeMap<>();

  private boolean stepping;

  private final LinkEffects effects =
      new LinkEffects() {
        @Override
        public void dial(long linkId, PeerAddress to, @Nullable NodeId expected) {
          if (expected == null) {
            seedDials.put(to, new SeedDial(linkId, lastCause(to)));
          }
          context.out().dial(linkId, to, expected);
        }

        @Override
        public void close(long linkId) {
          context.out().closeLink(linkId);
        }

        @Override
        public void linkUp(NodeId peer, long linkId) {
          if (linkOf.put(peer, linkId) == null) {
            news.addLast(() -> context.bus.publish(new Signal.LinkUp(peer)));
          }
        }

        @Override
        public void linkDown(NodeId peer, String cause) {
          if (linkOf.remove(peer) != null) {
            news.addLast(() -> context.bus.publish(new Signal.LinkDown(peer, cause)));
          }
        }
      };

  public Links(HostContext context, RegistryReplica replica) {
    this.levels = new LinkLevels(context, replica);
    this.context = context;
    this.fence = new InstanceFence(context.self);

    this.core = new LinkCore(context.options.gossip(), context.self, context.random);
  }

  public void step(LinkInput input) {
    switch (input) {
      case LinkInput.Dialed d -> {
        peerOf.put(d.linkId(), d.peer());
        levels.opened(d.linkId(), d.peer(), fence.hello(d.peer()));
        seedDials.values().removeIf(dial -> dial.linkId() == d.linkId());
      }
      case LinkInput.Accepted a -> {
        peerOf.put(a.linkId(), a.peer());
        levels.opened(a.linkId(), a.peer(), fence.hello(a.peer()));
      }
      case LinkInput.Closed c -> {
        peerOf.remove(c.linkId());
        levels.closed(c.linkId());
      }
      case LinkInput.Want w -> {}
      case LinkInput.Unwant u -> {}
      case LinkInput.Seed s -> {}
      case LinkInput.DialFailed f -> seedFailed(f);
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
    while (!inputs.isEmpty() || !news.isEmpty()) {
      if (!inputs.isEmpty()) {
        core.step(context.now(), inputs.removeFirst(), effects);
      } else {
        news.removeFirst().run();
      }
    }
    stepping = false;
  }

  /**
   * A seed is in no list of peers, so that its failures would be seen nowhere: a seed of another
   * cluster, for example. Each cause is told once until it changes.
   */
  private void seedFailed(LinkInput.DialFailed failed) {
    for (Map.Entry<PeerAddress, SeedDial> entry : seedDials.entrySet()) {
      SeedDial dial = entry.getValue();
      if (dial.linkId() == failed.linkId() && !dial.lastCause().equals(failed.cause())) {
        entry.setValue(new SeedDial(dial.linkId(), failed.cause()));
        context.event("seed-failed", entry.getKey().toString(), failed.cause());
      }
    }
  }

  private String lastCause(PeerAddress seed) {
    SeedDial before = seedDials.get(seed);
    return before == null ? "" : before.lastCause();
  }

  /** The member at the other end, or null when the link is unknown or a joiner's. */
  public @Nullable NodeId peerOf(long linkId) {
    return peerOf.get(linkId);
  }

  /** The members that there is a link to, by id. */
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

  /** Ends every link with a peer that is shut out; what still comes on one of them is ignored. */
  public void cut(NodeId peer) {
    step(new LinkInput.Unwant(peer));
    for (var link : List.copyOf(peerOf.entrySet())) {
      if (link.getValue().equals(peer)) {
        context.out().closeLink(link.getKey());
        step(new LinkInput.Closed(link.getKey(), "the peer's identity is revoked"));
      }
    }
  }

  /** Sends, or says false when there is no link. */
  public boolean send(NodeId peer, Channel channel, byte[] bytes) {
    Long link = linkOf.get(peer);
    if (link == null) {
      return false;
    }
    if (bytes.length > Transport.MAX_MESSAGE_BYTES) {
      // Never an exception in a step: whoever sends so much has to live without an answer.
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
    return peerOf.containsKey(linkId);
  }

  private void greeted(long linkId, NodeId peer, Hello hello) {
    if (hello.hasSenderMove() && hello.getSenderMove().getEpoch() >= fence.epoch(peer)) {
      fence.moved(peer, hello.getSenderMove());
    }
    for (long superseded : levels.below(peer, fence.epoch(peer))) {
      context.reject("LINK_OF_SUPERSEDED");
      context.out().closeLink(superseded);
      step(new LinkInput.Closed(superseded, "the host has moved to another machine"));
    }
    if (peerOf.containsKey(linkId)) {
      feed(fence.release(linkId));
      context.bus.publish(new Signal.Greeted(peer, hello));
    }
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
      context.out().closeLink(linkId);
      step(new LinkInput.Closed(linkId, reason));
    }
    return reason != null;
  }

  /** Whether the peer was refused for its feature level. */
  public boolean isOutdated(NodeId peer) {
    return levels.isRefused(peer);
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
