package io.weft.node.resource.policies;

import io.weft.hostnet.policy.DomainGrants;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.policy.Party;
import io.weft.overlay.policy.PolicyEvaluator;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.vxlan.desired.PortRange;
import java.util.List;
import java.util.stream.Stream;

/** Completes an outside name or address from a local source's grants, as the kernel sees it. */
public record Destinations(DomainGrants grants) {
  /** Returns a name and address that policy allows, or else the most recent, or else {@code to}. */
  public Party complete(NetworkPolicies policies, Party from, Party to, PortRange port) {
    EndpointRecord source = from.endpoint();
    if (source == null
        || to.endpoint() != null
        || PolicyEvaluator.refusesLookup(policies, from, to)) {
      return to;
    }
    List<Party> received = received(source.id(), to).toList().reversed();
    boolean complete = to.domain() != null && !to.unresolved();
    return received.stream()
        .filter(each -> PolicyEvaluator.evaluate(policies, from, each, port).allowed())
        .findFirst()
        .orElse(complete || received.isEmpty() ? to : received.getFirst());
  }

  private Stream<Party> received(String endpointId, Party to) {
    return to.unresolved()
        ? grants.addressesOf(endpointId, to.name()).stream()
            .map(ip -> new Party(IpAddress.of(ip), null, to.name()))
        : grants.namesOf(endpointId, to.address().toInetAddress()).stream()
            .map(name -> new Party(to.address(), null, name));
  }
}
