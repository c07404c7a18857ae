package io.weft.node.resource.flows;

import io.weft.hostnet.flow.FlowSample.Arrival;
import io.weft.node.api.view.WorkloadFlowView;
import io.weft.overlay.policy.ContainerPorts;
import io.weft.overlay.policy.Party;
import io.weft.overlay.policy.PolicyEvaluator;
import io.weft.overlay.policy.PublishedAccess;
import io.weft.overlay.policy.Verdict;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.vxlan.desired.PortRange;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An observed connection attempt or DNS lookup. It keeps both ends' labels, so that it can be
 * evaluated against later policies.
 *
 * @param port null for a protocol that rules cannot name
 * @param published whether an outside client reached a service's published port
 * @param siblings the same outbound flow in the client's other networks, whose policies apply too
 * @param arrival whether it came through a port that Docker publishes
 */
record Connection(
    String network,
    Party from,
    Party to,
    int protocol,
    @Nullable PortRange port,
    boolean published,
    List<Connection> siblings,
    Arrival arrival) {
  private static final int LOOKUP = -1;
  private static final int FAILED_LOOKUP = -2;

  Connection(
      String network,
      Party from,
      Party to,
      int protocol,
      @Nullable PortRange port,
      boolean published) {
    this(network, from, to, protocol, port, published, List.of(), Arrival.DIRECT);
  }

  /** A lookup that failed upstream, such as a name with a search domain appended. */
  static Connection failedLookup(String network, Party from, String name) {
    return new Connection(network, from, Party.named(name), FAILED_LOOKUP, null, false);
  }

  static Connection lookup(String network, Party from, String name) {
    return new Connection(network, from, Party.named(name), LOOKUP, null, false);
  }

  boolean isLookup() {
    return protocol == LOOKUP || isFailedLookup();
  }

  boolean isFailedLookup() {
    return protocol == FAILED_LOOKUP;
  }

  /** This flow, with those of the other networks as its siblings. */
  Connection among(List<Connection> all) {
    return new Connection(
        network,
        from,
        to,
        protocol,
        port,
        published,
        all.stream().filter(other -> !other.network.equals(network)).toList(),
        arrival);
  }

  /** This flow, followed by its counterpart in each other network. */
  Stream<Connection> inEachNetwork() {
    List<Connection> all = Stream.concat(Stream.of(among(List.of())), siblings.stream()).toList();
    return all.stream().map(flow -> flow.among(all));
  }

  Connection named(String domain) {
    return new Connection(
        network,
        from,
        new Party(to.address(), null, domain),
        protocol,
        port,
        published,
        siblings.stream().map(flow -> flow.named(domain)).toList(),
        arrival);
  }

  String portText() {
    if (isLookup()) {
      return WorkloadFlowView.LOOKUP;
    }
    return port != null ? port.toString() : "ip/" + protocol;
  }

  Verdict enforced(PolicyIndex index) {
    return combine(flow -> flow.enforcedIn(index.in(flow.network)));
  }

  /** The policies in audit mode that would deny this flow, if the enforced ones do not. */
  List<String> wouldDeny(PolicyIndex index) {
    return auditDenial(index).map(Verdict.Decision::policies).orElse(List.of());
  }

  /** Why the current policies deny this flow, or those in audit mode would. */
  @Nullable String cause(PolicyIndex index) {
    return auditDenial(index).orElseGet(() -> enforced(index).deciding()).cause();
  }

  private Optional<Verdict.Decision> auditDenial(PolicyIndex index) {
    if (inEachNetwork().allMatch(flow -> index.in(flow.network).audited().isEmpty())
        || !enforced(index).allowed()) {
      return Optional.empty();
    }
    Verdict verdict = combine(flow -> flow.auditedIn(index.in(flow.network)));
    return verdict.allowed() ? Optional.empty() : Optional.of(verdict.deciding());
  }

  /**
   * Combines the verdicts of the client's networks. If any of them restricts the client, one of
   * those must allow the flow.
   */
  private Verdict combine(Function<Connection, Verdict> evaluate) {
    Verdict verdict = evaluate.apply(this);
    for (Connection sibling : siblings) {
      Verdict other = evaluate.apply(sibling);
      if (other.overrides(verdict)) {
        verdict = other;
      }
    }
    return verdict;
  }

  private Verdict throughDocker(NetworkPolicies policies, boolean audit) {

    return new Verdict(
        new Verdict.Decision(true, List.of(), 0, "the client is outside"),
        ContainerPorts.decide(
            policies,
            audit,
            Objects.requireNonNull(to.endpoint()),
            from.address(),
            arrival == Arrival.PROXIED,
            port));
  }

  private Verdict enforcedIn(NetworkPolicies policies) {
    if (arrival != Arrival.DIRECT) {
      return throughDocker(policies, false);
    }
    return isLookup()
        ? resolve(List.of(policies))
        : admitGateway(PolicyEvaluator.evaluate(policies, from, to, port), policies);
  }

  private Verdict auditedIn(NetworkPolicies policies) {
    if (arrival != Arrival.DIRECT) {
      return throughDocker(policies, true);
    }
    return isLookup()
        ? resolve(List.of(policies, policies.audited()))
        : admitGateway(
            PolicyEvaluator.audit(policies, from, to, port), policies, policies.audited());
  }

  private Verdict resolve(List<NetworkPolicies> modes) {
    List<String> allowing =
        Optional.ofNullable(from.selectable()).stream()
            .flatMap(
                client -> modes.stream().flatMap(mode -> mode.selecting(client.labels()).stream()))
            .filter(
                policy ->
                    policy
                        .rules()
                        .flatMap(Policy.Rule::domains)
                        .anyMatch(domain -> domain.matches(to.name())))
            .map(Policy::name)
            .limit(1)
            .toList();
    Verdict.Decision answered = new Verdict.Decision(true, allowing, 0, "the lookup is answered");
    return new Verdict(PolicyEvaluator.refusedLookup(modes, from, to).orElse(answered), answered);
  }

  /**
   * Allows ingress from a gateway to a published port. The gateway hides the client, whose address
   * the gateway's host checks.
   */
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
