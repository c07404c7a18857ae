package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.weft.node.control.CoreClient;
import io.weft.node.control.Gateways;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.endpoint.Stage;
import io.weft.overlay.policy.NodeAddresses;
import io.weft.overlay.records.EndpointRecord;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Labels this node's gateway with the Node's addresses, so that an ipBlock can match them. */
record NodeAddressSync(CoreClient calls, NodeOptions options) {
  /** A label's value holds this many IPv6 addresses. */
  private static final int MAX_ADDRESSES = 6;

  void reconcile(Node node) {
    SortedMap<String, String> labels = new TreeMap<>();
    if (options.matchNodeAddresses) {
      labels.put(
          NodeAddresses.LABEL,
          node.getStatus().getAddresses().stream()
              .filter(address -> List.of("InternalIP", "ExternalIP").contains(address.getType()))
              .map(NodeAddress::getAddress)
              .distinct()
              .limit(MAX_ADDRESSES)
              .collect(Collectors.joining(",")));
    }
    calls
        .registry(registry -> registry.network(options.network))
        .flatMap(new Gateways(calls)::of)
        .filter(gateway -> gateway.gateway() != null && !gateway.labels().equals(labels))
        .ifPresent(gateway -> relabel(gateway, labels));
  }

  private void relabel(EndpointRecord gateway, SortedMap<String, String> labels) {
    Metadata metadata = new Metadata(gateway.name(), labels, gateway.aliases(), gateway.ports());
    calls.<LocalEndpoint>await(reply ->
        new HostInput.EndpointStep(
            new EndpointRequest.Join(
                Owner.gateway(gateway.networkId()), metadata, "", Stage.CREATED, reply)));
  }
}
