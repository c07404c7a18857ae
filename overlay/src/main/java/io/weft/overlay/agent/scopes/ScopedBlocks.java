package io.weft.overlay.agent.scopes;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.scope.WorkerScope;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the workers whose scopes contain a block, so that a lease change visits no others. */
final class ScopedBlocks {
  private record Held(NodeId worker, IpPrefix block) {}

  private final Map<NodeId, WorkerScope> scopes = new TreeMap<>();

  /** By network ID and first address. Blocks overlap while scopes catch up with the registry. */
  private final Map<String, TreeMap<IpAddress, List<Held>>> networks = new TreeMap<>();

  /** Replaces a host's scope; null if it has none. */
  void put(NodeId host, @Nullable WorkerScope scope) {
    index(host, scope == null ? scopes.remove(host) : scopes.put(host, scope), false);
    index(host, scope, true);
  }

  private void index(NodeId host, @Nullable WorkerScope scope, boolean added) {
    if (scope == null) {
      return;
    }
    for (var network : scope.networks().entrySet()) {
      var blocks = networks.computeIfAbsent(network.getKey(), _ -> new TreeMap<>());
      for (IpPrefix block : network.getValue().blocks()) {
        List<Held> held = blocks.computeIfAbsent(block.base(), _ -> new ArrayList<>(1));
        if (added) {
          held.add(new Held(host, block));
        } else {
          held.remove(new Held(host, block));
          blocks.remove(block.base(), List.of());
        }
      }
      networks.remove(network.getKey(), Map.of());
    }
  }

  /** The workers with any block of the network. */
  List<NodeId> holders(String networkId) {
    return networks.getOrDefault(networkId, new TreeMap<>()).values().stream()
        .flatMap(List::stream)
        .map(Held::worker)
        .toList();
  }

  /** The workers with a block that lies inside this one, or contains it. */
  List<NodeId> holders(String networkId, IpPrefix block) {
    var blocks = networks.get(networkId);
    if (blocks == null) {
      return List.of();
    }
    List<Held> near = new ArrayList<>();
    blocks.subMap(block.base(), true, block.last(), true).values().forEach(near::addAll);
    for (int length = 0; length < block.length(); length++) {
      near.addAll(blocks.getOrDefault(IpPrefix.around(block.base(), length).base(), List.of()));
    }
    return near.stream().filter(held -> held.block().overlaps(block)).map(Held::worker).toList();
  }
}
