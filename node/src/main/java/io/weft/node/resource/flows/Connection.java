package io.weft.node.resource.flows;

import io.weft.node.api.internal.WorkloadFlowView;
import io.weft.overlay.policy.Party;
import io.weft.overlay.policy.PolicyEvaluator;
import io.weft.overlay.policy.PublishedAccess;
import io.weft.overlay.policy.Verdict;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.vxlan.desired.PortRange;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An observed connection attempt or DNS lookup. It keeps both ends' labels, so that it can be
 * evaluated against later policies.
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
  private static final int LOOKUP = -1;

  static Connection lookup(String network, Party from, String name) {
    return new Connection(network, from, Party.named(name), LOOKUP, null, false);
  }

  boolean isLookup() {
    return protocol == LOOKUP;
  }

  Connection named(String domain) {
    return new Connection(
        network, from, new Party(to.address(), null, domain), protocol, port, published);
  }

  String portText() {
    if (isLookup()) {
      return WorkloadFlowView.LOOKUP;
    }
    return port != null ? port.toString() : "ip/" + protocol;
  }

  Verdict enforced(PolicyIndex index) {
    NetworkPolicies policies = index.in(network);
    return isLookup()
        ? resolve(List.of(policies))
        : admitGateway(PolicyEvaluator.evaluate(policies, from, to, port), policies);
  }

  /** The policies in audit mode that would deny it, if the enforced ones do not. */
  List<String> wouldDeny(PolicyIndex index) {
    return auditDenial(index).map(Verdict.Decision::policies).orElse(List.of());
  }

  /** Why the current policies deny it, or those in audit mode would. */
  @Nullable String cause(PolicyIndex index) {
    return auditDenial(index).orElseGet(() -> enforced(index).deciding()).cause();
  }

  private Optional<Verdict.Decision> auditDenial(PolicyIndex index) {
    NetworkPolicies policies = index.in(network);
    if (policies.audited().isEmpty() || !enforced(index).allowed()) {
      return Optional.empty();
    }
    Verdict verdict =
        isLookup()
            ? resolve(List.of(policies, policies.audited()))
            : admitGateway(
                PolicyEvaluator.audit(policies, from, to, port), policies, policies.audited());
    return verdict.allowed() ? Optional.empty() : Optional.of(verdict.deciding());
  }

  private Verdict resolve(List<NetworkPolicies> modes) {
    Verdict.Decision answered = new Verdict.Decision(true, List.of(), 0, "the lookup is answered");
    return new Verdict(PolicyEvaluator.refusedLookup(modes, from, to).orElse(answered), answered);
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
