package io.weft.overlay.agent.relay;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.gossip.Member;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.access.Budget;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.proto.RelayPacket;
import io.weft.overlay.agent.proto.RelayPacket.PacketType;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.state.Directory;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Sends, forwards and delivers source-routed packets. A relay keeps no state for them. */
public final class Forwarder implements Controller {
  /** Starts a datagram that holds a packet; gossip messages start with "WG". */
  static final ByteString DATAGRAM_MAGIC = ByteString.copyFromUtf8("WR");

  /** A packet has reached its destination. Only the last hop is authenticated. */
  record Delivered(RelayPacket packet, SourceRoute back) implements Signal {}

  /** The peer at the other end of a link has sent a gossip datagram through it. */
  record LinkDatagram(NodeId peer, ByteString sealed) implements Signal {}

  private final HostContext context;
  private final PeerAccess access;
  private final Links links;
  private final Routing routing;
  private final Directory directory;
  private final GossipAuthenticator authenticator;

  public Forwarder(ClusterContext cluster, GossipAuthenticator authenticator) {
    this.context = cluster.context();
    this.access = cluster.access();
    this.links = cluster.links();
    this.routing = cluster.routing();
    this.directory = cluster.directory();
    this.authenticator = authenticator;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.onChannel(Channel.RELAY, (peer, bytes) -> receive(peer, ByteString.copyFrom(bytes), null));
  }

  /**
   * Delivers or forwards a packet. A datagram does not always prove its sender, so only links may
   * carry streams.
   *
   * @param source a datagram's source address; null on a link
   */
  void receive(NodeId peer, ByteString bytes, @Nullable InetAddress source) {
    boolean byLink = source == null;
    RelayPacket packet;
    try {
      packet = RelayPacket.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      context.reject("MALFORMED_RELAY_PACKET");
      return;
    }
    SourceRoute route = new SourceRoute(packet.getPathList());
    int at = position(packet);
    if (byLink && packet.getPathCount() == 0) {
      fromLink(peer, packet);
    } else if (at < 1
        || packet.getPath(at - 1) != peer.prefix()
        || !route.isValid()
        || (!byLink && !isDatagram(packet))) {
      context.reject("MALFORMED_RELAY_PACKET");
    } else if (at < packet.getPathCount() - 1) {
      forward(peer, source, packet, route);
    } else if (packet.getType() == PacketType.ECHO_REQUEST) {
      send(route.reversed().packet(PacketType.ECHO_REPLY, packet.getId()));
    } else {
      context.bus.publish(new Delivered(packet, route.reversed()));
    }
  }

  private void fromLink(NodeId peer, RelayPacket packet) {
    if (packet.getType() == PacketType.ECHO_REQUEST) {
      sendOnLink(peer, PacketType.ECHO_REPLY, new byte[0]);
    } else if (packet.getType() == PacketType.GOSSIP) {
      context.bus.publish(new LinkDatagram(peer, packet.getPayload()));
    }
  }

  private void forward(
      NodeId peer, @Nullable InetAddress source, RelayPacket packet, SourceRoute route) {
    int kib = Math.ceilDiv(packet.getSerializedSize(), 1024);
    boolean sent =
        routing.willRelay(context.self)
            && access.spend(
                peer, source == null ? Budget.RELAYED_KIB : Budget.RELAYED_DATAGRAMS, kib)
            && send(packet);
    if (!sent && (packet.getType() == PacketType.OPEN || packet.getType() == PacketType.DATA)) {
      send(route.reversed().packet(PacketType.RESET, packet.getId()));
    }
  }

  /** Sends to the other end of a link, direct or relayed. */
  void sendOnLink(NodeId peer, PacketType type, byte[] payload) {
    links.send(
        peer, Channel.RELAY, new SourceRoute(List.of()).packet(type, 0, payload).toByteArray());
  }

  /** Sends to the host after this one on the packet's route; returns false if there is no path. */
  boolean send(RelayPacket packet) {
    int hop = position(packet) + 1;
    NodeId next = routing.resolve(packet.getPath(hop));
    if (next == null || !routing.directAllowed(next)) {
      return false;
    }
    boolean linked = links.directLink(next) >= 0;
    if (isDatagram(packet)) {
      if (!linked) {
        return sendDatagram(next, packet);
      }
    } else if (linked
        || hop < packet.getPathCount() - 1
        || routing.isGateway(context.self)
        || routing.isGateway(next)) {
      // If every relay dialled an unreachable destination, it would ask further relays in turn.
      context.bus.publish(new Signal.NeedLink(next));
    }
    return linked && links.send(next, Channel.RELAY, packet.toByteArray());
  }

  private boolean sendDatagram(NodeId next, RelayPacket packet) {
    Optional<Member> member = directory.member(next).filter(_ -> routing.dialable(next));
    member.ifPresent(to ->
        authenticator.send(
            next,
            DATAGRAM_MAGIC.concat(packet.toByteString()).toByteArray(),
            bytes -> context.out().sendDatagram(to.address(), bytes)));
    return member.isPresent();
  }

  private static boolean isDatagram(RelayPacket packet) {
    PacketType type = packet.getType();
    return type == PacketType.GOSSIP
        || type == PacketType.DISCOVERY_REQUEST
        || type == PacketType.DISCOVERY_REPLY;
  }

  private int position(RelayPacket packet) {
    return packet.getPathList().indexOf(context.self.prefix());
  }
}
