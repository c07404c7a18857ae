package io.weft.node.resource.verify;

import io.weft.gossip.Member;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.control.HostLookup;
import io.weft.overlay.agent.query.ClusterQueries;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The hosts of one verification.
 *
 * @param tested those that get endpoints
 * @param down further hosts to report, so that a sample never hides a host that is down
 */
record HostSelection(Host self, List<Host> tested, List<Host> down, int clusterHosts) {
  static HostSelection of(ClusterQueries core, List<String> names, int sample) {
    RegistryView registry = core.registry();
    Host self =
        registry
            .host(core.self().id())
            .orElseThrow(() ->
                new ApiException(
                    ErrorKind.REFUSED,
                    "this host has not received the registry yet; retry shortly"));
    List<Host> active =
        registry.hosts().stream().filter(h -> h.state() == HostState.ACTIVE).toList();
    if (!names.isEmpty()) {
      List<Host> named =
          names.stream().map(name -> HostLookup.find(core, name)).distinct().toList();
      return new HostSelection(self, named, List.of(), active.size());
    }
    Set<NodeId> present =
        core.members().stream().filter(Member::present).map(Member::id).collect(Collectors.toSet());
    List<Host> order = new ArrayList<>(active);
    Collections.shuffle(order);
    order.sort(
        Comparator.comparing((Host h) -> !h.equals(self))
            .thenComparing(h -> !present.contains(h.id())));
    return new HostSelection(
        self,
        order.stream().limit(sample).toList(),
        order.stream().skip(sample).filter(h -> !present.contains(h.id())).toList(),
        active.size());
  }
}
