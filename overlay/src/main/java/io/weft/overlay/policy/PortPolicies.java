package io.weft.overlay.policy;

import io.weft.collect.PersistentMap;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PolicyGroup;
import io.weft.vxlan.desired.PortRange;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compiles the policies that select this host's endpoints in one network. */
final class PortPolicies {
  /**
   * Precedes a group that an endpoint is in only by its image's labels, and whose rules it does not
   * get.
   */
  static final String BY_IMAGE = "image-";

  /**
   * Precedes an endpoint's ID in the name of the policy, and the group, for its ports on loopback.
   */
  static final String LOOPBACK = "loopback-";

  private final Map<String, List<PortRange>> forHost = new TreeMap<>();
  private boolean forHostChanged;
  private final Map<String, Integer> members = new TreeMap<>();
  private final Map<String, List<FilterPolicy>> compiled = new TreeMap<>();
  private PersistentMap<String, FilterNetwork.Port> ports = PersistentMap.empty();
  private PersistentMap<String, PolicyGroup> catalog = PersistentMap.empty();
  private List<FilterPolicy> policies = List.of();

  /** Sets the ports that an endpoint publishes on loopback. */
  void admitHost(String id, List<PortRange> targets) {
    forHostChanged |= !targets.equals(forHost.getOrDefault(id, List.of()));
    forHost.compute(id, (_, _) -> targets.isEmpty() ? null : targets);
  }

  List<FilterPolicy> update(
      PersistentMap<String, FilterNetwork.Port> nextPorts,
      PersistentMap<String, PolicyGroup> nextCatalog) {
    Set<String> changed = new TreeSet<>();
    nextPorts.diff(
        ports,
        (_, before, now) -> {
          count(now, 1, changed);
          count(before, -1, changed);
          forHostChanged |= now != null && forHost.containsKey(now.port().endpointId());
        });
    nextCatalog.diff(catalog, (id, _, _) -> changed.addAll(List.of(id, BY_IMAGE + id)));
    ports = nextPorts;
    catalog = nextCatalog;
    changed.removeIf(id -> !members.containsKey(id) && !compiled.containsKey(id));
    for (String id : changed) {
      PolicyGroup group = members.containsKey(id) ? catalog.get(selectorOf(id)) : null;
      compiled.compute(id, (_, _) -> group == null ? null : compile(id, group));
    }
    if (!changed.isEmpty() || forHostChanged) {
      forHostChanged = false;
      policies =
          Stream.concat(compiled.values().stream().flatMap(List::stream), hostPolicies())
              .sorted(Comparator.comparing(FilterPolicy::name))
              .toList();
    }
    return policies;
  }

  /** Only for the endpoints that are isolated anyway. */
  private Stream<FilterPolicy> hostPolicies() {
    return forHost.entrySet().stream()
        .filter(entry ->
            Objects.requireNonNull(ports.get(entry.getKey())).identity().groups().stream()
                .flatMap(group -> compiled.getOrDefault(group, List.of()).stream())
                .anyMatch(policy -> policy.direction() == PolicyDirection.INGRESS))
        .map(entry ->
            new FilterPolicy(
                LOOPBACK + entry.getKey(),
                LOOPBACK + entry.getKey(),
                PolicyDirection.INGRESS,
                List.of(
                    new FilterPolicy.Rule(
                        List.of(FilterNetwork.HOST), List.of(), entry.getValue(), List.of()))));
  }

  static String selectorOf(String group) {
    return group.startsWith(BY_IMAGE) ? group.substring(BY_IMAGE.length()) : group;
  }

  private static List<FilterPolicy> compile(String id, PolicyGroup group) {
    return id.startsWith(BY_IMAGE)
        ? group.compile().stream()
            .map(p -> new FilterPolicy(p.name(), id, p.direction(), List.of()))
            .toList()
        : group.compile();
  }

  private void count(FilterNetwork.@Nullable Port port, int delta, Set<String> changed) {
    for (String group : port == null ? List.<String>of() : port.identity().groups()) {
      if (members.merge(group, delta, Integer::sum) == delta || members.remove(group, 0)) {
        changed.add(group);
      }
    }
  }
}
