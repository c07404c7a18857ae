package io.weft.overlay.agent.links;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.proto.Hello;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The feature level handshake on each link. The level belongs to the link rather than to a gossiped
 * record, which would be stale right after a downgrade.
 *
 * <p>Outbound messages wait until the peer has advertised a sufficient level, so that an outdated
 * build never receives a log entry that it would misread.
 */
public final class LinkLevels {
  /** How a cluster upgrades from a release before the last. */
  public static final String FULL_STOP =
      "upgrade Weft with a full stop, which keeps all data: run 'weft down' on every host, install this release, and run 'weft up' on each";

  /** Messages that may wait for one handshake; the link is closed beyond that. */
  private static final int MAX_PENDING = 1024;

  private static final class Handshake {
    final NodeId peer;
    final List<Runnable> pending = new ArrayList<>();
    OptionalInt level = OptionalInt.empty();
    long epoch = Long.MAX_VALUE;

    Handshake(NodeId peer) {
      this.peer = peer;
    }
  }

  private final HostContext context;
  private final RegistryReplica replica;
  private final TreeMap<Long, Handshake> handshakes = new TreeMap<>();

  /** The levels of the peers that were refused and have not been upgraded since. */
  private final TreeMap<NodeId, Integer> refused = new TreeMap<>();

  private boolean warned;

  LinkLevels(HostContext context, RegistryReplica replica) {
    this.context = context;
    this.replica = replica;
  }

  void opened(long linkId, NodeId peer, Hello.Builder hello) {
    handshakes.put(linkId, new Handshake(peer));
    hello
        .setRegistryIndex(replica.index())
        .setRegistryTimeMillis(replica.view().timeMillis())
        .setSupportedLevel(context.options.maxFeatureLevel())
        .setClusterLevel(requiredLevel());
    LinkOutput.send(
        context,
        linkId,
        Channel.REGISTRY,
        RegistryMessage.newBuilder().setHello(hello).build().toByteArray());
  }

  void closed(long linkId) {
    handshakes.remove(linkId);
  }

  public void send(long linkId, Channel channel, byte[] bytes) {
    Handshake handshake = handshakes.get(linkId);
    if (handshake == null) {
      return;
    }
    if (handshake.pending.isEmpty() && handshake.level.orElse(0) >= requiredLevel()) {
      LinkOutput.send(context, linkId, channel, bytes);
    } else if (handshake.pending.size() >= MAX_PENDING) {
      LinkOutput.close(context, linkId);
    } else if (handshake.level.isEmpty()) {
      handshake.pending.add(() -> send(linkId, channel, bytes));
    }
  }

  /** The first inbound message completes the handshake; returns its hello, and null afterwards. */
  @Nullable Hello received(long linkId, Channel channel, byte[] bytes) {
    Handshake handshake = handshakes.get(linkId);
    if (handshake == null || handshake.level.isPresent()) {
      return null;
    }
    Hello hello = hello(channel, bytes);
    int level = FeatureLevel.decode(hello.getSupportedLevel());
    handshake.level = OptionalInt.of(level);
    handshake.epoch = hello.getSenderMove().getEpoch();
    if (level >= requiredLevel()) {
      refused.remove(handshake.peer);
    }
    List<Runnable> pending = List.copyOf(handshake.pending);
    handshake.pending.clear();
    pending.forEach(Runnable::run);
    // Only a warning: one peer's claim must not stop this agent.
    if (hello.getClusterLevel() > context.options.maxFeatureLevel() && !warned) {
      warned = true;
      context.event(
          "upgrade-required",
          context.identity.name(),
          tooOld(context.options.maxFeatureLevel(), hello.getClusterLevel()));
    }
    return hello;
  }

  private static Hello hello(Channel channel, byte[] bytes) {
    try {
      return channel == Channel.REGISTRY
          ? RegistryMessage.parseFrom(bytes).getHello()
          : Hello.getDefaultInstance();
    } catch (InvalidProtocolBufferException e) {
      return Hello.getDefaultInstance();
    }
  }

  /** Refuses the link's peer if it is below the cluster's level; returns the reason, or null. */
  @Nullable String refuseIfOutdated(long linkId) {
    Handshake handshake = handshakes.get(linkId);
    if (handshake == null || handshake.level.orElse(requiredLevel()) >= requiredLevel()) {
      return null;
    }
    int level = handshake.level.getAsInt();
    String reason = tooOld(level, requiredLevel());
    if (refused.put(handshake.peer, level) == null) {
      context.event(
          "host-outdated",
          replica.view().host(handshake.peer).map(Host::name).orElse(handshake.peer.shortForm()),
          reason);
    }
    return reason;
  }

  /** The links on which the peer presented a lower instance epoch. */
  List<Long> below(NodeId peer, long epoch) {
    if (epoch == 0) {
      return List.of(); // the peer has never moved
    }
    return handshakes.entrySet().stream()
        .filter(e -> e.getValue().peer.equals(peer) && e.getValue().epoch < epoch)
        .map(Map.Entry::getKey)
        .toList();
  }

  boolean isRefused(NodeId peer) {
    return refused.getOrDefault(peer, Integer.MAX_VALUE) < requiredLevel();
  }

  /** The peers that were refused for being below {@link FeatureLevel#OLDEST}. */
  List<NodeId> belowOldest() {
    return refused.entrySet().stream()
        .filter(peer -> peer.getValue() < FeatureLevel.OLDEST)
        .map(Map.Entry::getKey)
        .toList();
  }

  OptionalInt level(long linkId) {
    Handshake handshake = handshakes.get(linkId);
    return handshake == null ? OptionalInt.empty() : handshake.level;
  }

  private int requiredLevel() {
    return FeatureLevel.requiredOfHosts(replica.view().featureLevel());
  }

  /** Why a host at this level is refused, with the remedy. */
  public static String tooOld(int hostLevel, int clusterLevel) {
    if (hostLevel < FeatureLevel.OLDEST) {
      return "the host supports only level %d, and this release works with no host below level %d; %s"
          .formatted(hostLevel, FeatureLevel.OLDEST, FULL_STOP);
    }
    return "the cluster is at feature level %d, but the host supports only level %d; upgrade Weft on it or remove its maxFeatureLevel setting"
        .formatted(clusterLevel, hostLevel);
  }
}
