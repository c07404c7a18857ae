package io.weft.overlay.agent.relay;

import com.google.protobuf.ByteString;
import io.weft.overlay.agent.proto.RelayPacket;
import io.weft.overlay.agent.proto.RelayPacket.PacketType;
import io.weft.overlay.agent.routing.RelayRoute;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The hosts that a packet visits, from its source to its destination, by {@link NodeId#prefix}. */
record SourceRoute(List<Long> hosts) {
  static SourceRoute of(NodeId source, RelayRoute route, NodeId destination) {
    List<Long> hosts = new ArrayList<>();
    hosts.add(source.prefix());
    route.relays().forEach(relay -> hosts.add(relay.prefix()));
    hosts.add(destination.prefix());
    return new SourceRoute(hosts);
  }

  /** Whether it is short enough and visits no host twice. */
  boolean isValid() {
    return hosts.size() <= RelayRoute.MAX_RELAYS + 2 && Set.copyOf(hosts).size() == hosts.size();
  }

  SourceRoute reversed() {
    return new SourceRoute(List.copyOf(hosts.reversed()));
  }

  long destination() {
    return hosts.getLast();
  }

  List<Long> relays() {
    return hosts.subList(1, hosts.size() - 1);
  }

  RelayPacket packet(PacketType type, long id, byte[] payload) {
    return RelayPacket.newBuilder()
        .setType(type)
        .addAllPath(hosts)
        .setId(id)
        .setPayload(ByteString.copyFrom(payload))
        .build();
  }

  RelayPacket packet(PacketType type, long id) {
    return packet(type, id, new byte[0]);
  }
}
