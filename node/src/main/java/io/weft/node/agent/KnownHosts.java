package io.weft.node.agent;

import io.weft.overlay.agent.query.ReplicaQueries;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.security.identity.NodeId;
import io.weft.security.tls.PeerCheck;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The host IDs that TLS handshakes need from the registry, readable on their threads. */
final class KnownHosts implements PeerCheck {
  private final Set<NodeId> revoked = ConcurrentHashMap.newKeySet();
  private volatile Set<NodeId> active = Set.of();
  private long index = -1;

  void revoke(NodeId id) {
    revoked.add(id);
  }

  /** Copies the host IDs from the registry. Called between steps of the core. */
  void update(ReplicaQueries core) {
    if (index != core.registryIndex()) {
      index = core.registryIndex();
      active =
          core.registry().hosts().stream()
              .filter(host -> host.state() == HostState.ACTIVE)
              .map(Host::id)
              .collect(Collectors.toSet());
    }
  }

  @Override
  public boolean revoked(NodeId id) {
    return revoked.contains(id);
  }

  @Override
  public boolean renewable(NodeId id) {
    return active.contains(id);
  }
}
