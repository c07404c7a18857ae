package io.weft.node.resource.keys;

import io.weft.node.api.view.CaView;
import io.weft.node.api.view.GossipKeysView;
import io.weft.node.api.view.KeysView;
import io.weft.node.api.view.TunnelKeyView;
import io.weft.node.api.view.TunnelRotationView;
import io.weft.node.control.HostLookup;
import io.weft.overlay.agent.control.TunnelRotation;
import io.weft.overlay.agent.query.ClusterQueries;
import io.weft.overlay.agent.query.KeyQueries;
import io.weft.overlay.records.HostRecord;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.tunnel.TunnelKeyStatus;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Builds the API's views of the keys. */
final class KeyViews {
  private KeyViews() {}

  static KeysView keys(KeyQueries core) {
    NodeIdentity identity = core.identity();
    return new KeysView(
        gossip(core),
        tunnels(core.tunnelKeys()),
        core.registry().tunnelEpoch(),
        core.nextTunnelRotation().number() - 1,
        new CaView(
            identity.caFingerprint(),
            identity.caCertificate().getNotAfter().toInstant().toString(),
            core.registry().caRotation().waitsFor().stream()
                .map(id -> HostLookup.name(core.registry(), id))
                .toList()));
  }

  private static GossipKeysView gossip(KeyQueries core) {
    HostRecord.HeldKeys held = core.gossipKeys();
    return new GossipKeysView(
        held.used(),
        List.copyOf(held.accepted()),
        switch (core.registry().gossipEpochs().phase()) {
          case STEADY -> GossipKeysView.STEADY;
          case INSTALLING -> "installing";
          case RETIRING -> "retiring";
        },
        core.rotationWaitsFor().stream().map(id -> HostLookup.name(core.registry(), id)).toList());
  }

  static TunnelRotationView rotation(ClusterQueries core, TunnelRotation rotation) {
    return new TunnelRotationView(
        rotation.number(),
        tunnels(rotation.replaced()),
        rotation.unlinked().stream().map(peer -> HostLookup.name(core.registry(), peer)).toList());
  }

  private static List<TunnelKeyView> tunnels(List<TunnelKeyStatus> statuses) {
    return statuses.stream().filter(k -> k.spiOut() != 0).map(KeyViews::view).toList();
  }

  private static TunnelKeyView view(TunnelKeyStatus keys) {
    long age = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - keys.keyedAtNanos());
    return new TunnelKeyView(
        keys.peer().hex(),
        Integer.toUnsignedLong(keys.spiOut()),
        age,
        keys.packets(),
        keys.rotation());
  }
}
