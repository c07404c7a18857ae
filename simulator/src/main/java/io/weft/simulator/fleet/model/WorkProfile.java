package io.weft.simulator.fleet.model;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.RelayPacket;
import java.util.Collections;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** CPU time at a warm JVM's costs, by operation and by type of link message. */
public final class WorkProfile {
  private final SortedMap<String, Long> nanos = new TreeMap<>();

  void add(CpuCost cost) {
    nanos.merge(label(cost), cost.warmNanos, Long::sum);
  }

  void addMessage(Channel channel, byte[] message) {
    nanos.merge(type(channel, message) + " message", CpuCost.MESSAGE.warmNanos, Long::sum);
  }

  public void addAll(WorkProfile other) {
    other.nanos.forEach((kind, time) -> nanos.merge(kind, time, Long::sum));
  }

  public SortedMap<String, Long> nanosByKind() {
    return Collections.unmodifiableSortedMap(nanos);
  }

  public long nanos() {
    return nanos.values().stream().mapToLong(Long::longValue).sum();
  }

  private static String type(Channel channel, byte[] message) {
    try {
      return switch (channel) {
        case REGISTRY -> "registry " + label(RegistryMessage.parseFrom(message).getBodyCase());
        case RELAY -> "relay " + label(RelayPacket.parseFrom(message).getType());
        case GOSSIP, RAFT, TUNNEL, JOIN, FRAMES, REQUEST -> label(channel);
      };
    } catch (InvalidProtocolBufferException e) {
      return "malformed";
    }
  }

  private static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
