package io.weft.node.dataplane;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.TransportListener;
import io.weft.gossip.transport.netty.NettyTransport;
import io.weft.security.identity.CertifiedRole;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.relay.SidebandMessage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Carries ESP packets over TLS links. It takes them from the transport's threads before they reach
 * the control thread, and passes everything else on.
 */
public final class LinkCarrier implements TransportListener {
  private final NettyTransport transport;
  private final DataPlane plane;
  private final TransportListener next;
  private final SequencedMap<Long, String> nodeByLink = new LinkedHashMap<>();
  private final Map<String, Long> newestLink = new ConcurrentHashMap<>();

  public LinkCarrier(NettyTransport transport, DataPlane plane, TransportListener next) {
    this.transport = transport;
    this.plane = plane;
    this.next = next;
  }

  /** Drops the packets if the link is down or congested. Thread-safe. */
  public void send(SidebandMessage.Frames frames) {
    Long link = newestLink.get(frames.node());
    if (link != null) {
      transport.offer(link, Channel.FRAMES, frames.batch());
    }
  }

  @Override
  public void message(long linkId, Channel channel, byte[] payload) {
    if (channel != Channel.FRAMES) {
      next.message(linkId, channel, payload);
      return;
    }
    String node = nodeOf(linkId);
    if (node != null) {
      plane.inject(new SidebandMessage.Frames(node, payload));
    }
  }

  private synchronized @Nullable String nodeOf(long linkId) {
    return nodeByLink.get(linkId);
  }

  private synchronized void add(long linkId, NodeId peer) {
    nodeByLink.put(linkId, peer.toString());
    newestLink.put(peer.toString(), linkId);
  }

  /**
   * Forgets a link, and falls back to the peer's newest remaining one. Two hosts that dial each
   * other briefly have two links, and may close either.
   */
  private synchronized void remove(long linkId) {
    String node = nodeByLink.remove(linkId);
    if (node != null) {
      nodeByLink.reversed().entrySet().stream()
          .filter(link -> link.getValue().equals(node))
          .findFirst()
          .ifPresentOrElse(
              link -> newestLink.put(node, link.getKey()), () -> newestLink.remove(node));
    }
  }

  @Override
  public void certified(NodeId peer, CertifiedRole role) {
    next.certified(peer, role);
  }

  @Override
  public void dialed(long linkId, NodeId peer) {
    add(linkId, peer);
    next.dialed(linkId, peer);
  }

  @Override
  public void accepted(long linkId, NodeId peer, PeerAddress from) {
    add(linkId, peer);
    next.accepted(linkId, peer, from);
  }

  @Override
  public void closed(long linkId, String cause) {
    remove(linkId);
    next.closed(linkId, cause);
  }

  @Override
  public void datagram(PeerAddress from, byte[] payload) {
    next.datagram(from, payload);
  }

  @Override
  public void dialFailed(long linkId, String cause) {
    next.dialFailed(linkId, cause);
  }

  @Override
  public void acceptedAnonymous(long linkId, PeerAddress from) {
    next.acceptedAnonymous(linkId, from);
  }
}
