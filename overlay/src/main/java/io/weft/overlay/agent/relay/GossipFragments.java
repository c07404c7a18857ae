package io.weft.overlay.agent.relay;

import com.google.protobuf.ByteString;
import io.weft.collect.BoundedMap;
import io.weft.gossip.transport.Transport;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.proto.RelayPacket;
import io.weft.overlay.agent.proto.RelayPacket.PacketType;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Halves a datagram that would exceed the byte budget with its route, as a hop may use UDP. */
final class GossipFragments {
  private static final int MAX_INCOMPLETE = 64;

  private final HostContext context;
  private final Map<Long, RelayPacket> incomplete = BoundedMap.inInsertionOrder(MAX_INCOMPLETE);

  GossipFragments(HostContext context) {
    this.context = context;
  }

  List<RelayPacket> split(SourceRoute route, byte[] sealed, int maxBytes) {
    RelayPacket whole = route.packet(PacketType.GOSSIP, 0, sealed);
    if (Forwarder.DATAGRAM_MAGIC.size() + whole.getSerializedSize() <= maxBytes) {
      return List.of(whole);
    }
    RelayPacket.Builder half = whole.toBuilder().setId(context.random.nextLong());
    int middle = sealed.length / 2;
    return List.of(
        half.setFragment(1).setPayload(whole.getPayload().substring(0, middle)).build(),
        half.setFragment(2).setPayload(whole.getPayload().substring(middle)).build());
  }

  /** The sealed datagram, once it is complete. */
  Optional<ByteString> reassemble(RelayPacket packet) {
    if (packet.getSerializedSize() > Transport.MAX_DATAGRAM_BYTES) {
      return Optional.empty();
    }
    if (packet.getFragment() == 0) {
      return Optional.of(packet.getPayload());
    }
    RelayPacket other = incomplete.remove(packet.getId());
    if (other != null && other.getFragment() != packet.getFragment()) {
      return Optional.of(
          other.getFragment() == 1
              ? other.getPayload().concat(packet.getPayload())
              : packet.getPayload().concat(other.getPayload()));
    }
    incomplete.put(packet.getId(), packet);
    return Optional.empty();
  }
}
