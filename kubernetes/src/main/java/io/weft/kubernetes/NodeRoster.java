package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.weft.node.api.ApiClient;
import io.weft.node.control.CoreClient;
import io.weft.overlay.registry.Host;
import io.weft.security.identity.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records each host's Node in a ConfigMap, and removes failed hosts whose Node is gone. Hosts
 * outside Kubernetes have no entry.
 */
final class NodeRoster {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);
  private static final Duration REGISTER_INTERVAL = Duration.ofMinutes(5);

  private final KubernetesClient client;
  private final CoreClient calls;
  private final ApiClient api;
  private final Resource<ConfigMap> roster;
  private @Nullable Host registered;
  private long registeredNanos;
  private List<Host> checkedHosts = List.of();
  private long checkedNanos;

  NodeRoster(KubernetesClient client, CoreClient calls, ApiClient api) {
    this.client = client;
    this.calls = calls;
    this.api = api;
    roster = client.configMaps().withName("weft-nodes");
  }

  /**
   * Writes again after the host was removed and has returned, and in case the ConfigMap was
   * recreated.
   */
  void register(Host self, String node) {
    if (!self.equals(registered)
        || System.nanoTime() - registeredNanos > REGISTER_INTERVAL.toNanos()) {
      put(self.id().hex(), node);
      registered = self;
      registeredNanos = System.nanoTime();
    }
  }

  /** Polls only while a host is failed, which is far cheaper than watching every Node. */
  void removeDeleted(ClusterState seen) {
    boolean due =
        !failed(seen).isEmpty() && System.nanoTime() - checkedNanos > POLL_INTERVAL.toNanos();
    if (!due && seen.activeHosts().equals(checkedHosts)) {
      return;
    }
    Map<String, String> nodes = roster.require().getData();
    if (calls.confirm().stale()) {
      return;
    }
    ClusterState state = calls.look(ClusterState::of); // at least as new as the entries
    Set<String> departed = new TreeSet<>(nodes.keySet());
    state.activeHosts().forEach(host -> departed.remove(host.id().hex()));
    departed.forEach(id -> put(id, null));
    removable(state, nodes, node -> client.nodes().withName(node).get() != null)
        .forEach(id -> api.removeNode(id.hex()));
    checkedHosts = state.activeHosts();
    checkedNanos = System.nanoTime();
  }

  /** The failed hosts whose Node is gone, or now runs another host. */
  static List<NodeId> removable(
      ClusterState state, Map<String, String> nodes, Predicate<String> exists) {
    Predicate<String> replaced =
        node -> state.liveMembers().stream().anyMatch(m -> node.equals(nodes.get(m.id().hex())));
    return failed(state).stream()
        .filter(
            id ->
                Optional.ofNullable(nodes.get(id.hex()))
                    .filter(replaced.or(exists.negate()))
                    .isPresent())
        .toList();
  }

  private static Set<NodeId> failed(ClusterState state) {
    Set<NodeId> failed =
        state.activeHosts().stream().map(Host::id).collect(Collectors.toCollection(TreeSet::new));
    state.liveMembers().forEach(member -> failed.remove(member.id()));
    return failed;
  }

  private void put(String hostId, @Nullable String node) {
    roster.patch(
        PatchContext.of(PatchType.JSON_MERGE),
        "{\"data\":{%s:%s}}".formatted(Serialization.asJson(hostId), Serialization.asJson(node)));
  }
}
