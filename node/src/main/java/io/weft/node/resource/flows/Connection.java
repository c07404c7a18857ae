package io.weft.node.resource.flows;

import io.weft.overlay.policy.Party;
import io.weft.overlay.policy.PolicyEvaluator;
import io.weft.overlay.policy.PublishedAccess;
import io.weft.overlay.policy.Verdict;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.vxlan.desired.PortRange;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An observed connection attempt. It keeps both ends' labels, so that it can be evaluated against
 * later policies.
 *
 * @param port null for a protocol that rules cannot name
 * @param published whether an outside client reached a service's published port
 */
record Connection(
    String network,
    Party from,
    Party to,
    int protocol,
    @Nullable PortRange port,
    boolean published) {
  String portText() {
    return port != null ? port.toString() : "ip/" + protocol;
  }

  Verdict enforced(PolicyIndex index) {
    NetworkPolicies policies = index.in(network);
    return admitGateway(PolicyEvaluator.evaluate(policies, from, to, port), policies);
  }

  /** The policies in audit mode that would deny it, if the enforced ones do not. */
  List<String> wouldDeny(PolicyIndex index) {
    NetworkPolicies policies = index.in(network);
    if (policies.audited().isEmpty() || !enforced(index).allowed()) {
      return List.of();
    }
    Verdict verdict =
        admitGateway(PolicyEvaluator.audit(policies, from, to, port), policies, policies.audited());
    return verdict.allowed() ? List.of() : verdict.deciding().policies();
  }

  /** A gateway hides the client, whose address its own host checks. */
  private Verdict admitGateway(Verdict verdict, NetworkPolicies... modes) {
    EndpointRecord backend = to.endpoint();
    if (!published || from.endpoint() == null || backend == null) {
      return verdict;
    }
    return Stream.of(modes)
        .flatMap(policies -> PublishedAccess.admitting(policies, backend, port))
        .findFirst()
        .map(
            policy ->
                new Verdict(
                    verdict.egress(),
                    new Verdict.Decision(true, List.of(policy.name()), 0, "the port is published")))
        .orElse(verdict);
  }
}
