package io.weft.node.resource.policies;

import io.weft.gossip.Member;
import io.weft.hostnet.policy.DomainGrants;
import io.weft.hostnet.policy.OwnAddresses;
import io.weft.hostnet.policy.PolicyEnforcer;
import io.weft.linux.ip.IpAddress;
import io.weft.node.control.CoreClient;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.policy.Party;
import io.weft.overlay.policy.Placement;
import io.weft.overlay.policy.PolicyEvaluator;
import io.weft.overlay.policy.PolicyPath;
import io.weft.overlay.policy.Verdict;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.Service;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A snapshot of all that a verdict depends on, as this host knows it. For one request. */
public final class PolicyContext {
  private final Placement placement;
  private final PolicyIndex policies;
  private final DomainGrants grants;
  private final PolicyEvaluator enforced;

  private PolicyContext(Placement placement, PolicyIndex policies, DomainGrants grants) {
    this.placement = placement;
    this.policies = policies;
    this.grants = grants;
    enforced = new PolicyEvaluator(placement, policies, false);
  }

  /** Takes the snapshot on the control thread, and indexes it on the caller's. */
  static PolicyContext read(CoreClient calls, PolicyEnforcer enforcer) {
    return calls
        .<Supplier<PolicyContext>>policies(core -> {
          var endpoints = core.lastKnownEndpoints();
          List<Member> members = List.copyOf(core.members());
          List<Network> networks = core.registry().networks();
          List<Service> services = core.registry().services();
          PolicyIndex policies = core.policies();
          NodeId self = core.self().id();
          return () ->
              new PolicyContext(
                  new Placement(
                      networks,
                      services,
                      members.stream()
                          .map(host ->
                              site(
                                  host,
                                  endpoints.getOrDefault(host.id(), List.of()),
                                  host.id().equals(self)
                                      ? enforcer.addresses()
                                      : OwnAddresses.NONE))
                          .toList()),
                  policies,
                  enforcer.grants());
        })
        .get();
  }

  private static Placement.Site site(
      Member host, List<EndpointRecord> endpoints, OwnAddresses known) {
    Set<IpAddress> addresses = new HashSet<>(known.all());
    addresses.add(IpAddress.of(host.address().ip()));
    return new Placement.Site(host.name(), endpoints, addresses, known.hidden());
  }

  public Placement placement() {
    return placement;
  }

  PolicyIndex policies() {
    return policies;
  }

  public PolicyEvaluator evaluator() {
    return enforced;
  }

  /**
   * The path as the kernel sees it: a local source's grants give an outside name its address, and
   * an address its name.
   */
  public PolicyPath path(Party from, Party to, PortRange port) {
    return path(enforced, from, to, port);
  }

  /** The verdict if the policies in audit mode were enforced too. */
  Verdict audit(Party from, Party to, PortRange port) {
    return path(new PolicyEvaluator(placement, policies, true), from, to, port).verdict(port);
  }

  /** The names that a source may resolve. */
  public EgressRules names(Party source) {
    EndpointRecord endpoint = source.selectable();
    return endpoint == null
        ? EgressRules.NONE
        : enforced.outside(endpoint, PolicyDirection.EGRESS).names();
  }

  private PolicyPath path(PolicyEvaluator evaluator, Party from, Party to, PortRange port) {
    EndpointRecord source = from.selectable();
    if (source == null
        || to.endpoint() != null
        || to.role() != Party.Role.PEER
        || evaluator.outside(source, PolicyDirection.EGRESS).refusesLookup(to)) {
      return evaluator.path(from, to);
    }
    List<PolicyPath> received =
        Stream.concat(Stream.of(source), placement.siblings(source).stream())
            .flatMap(own -> received(own.id(), to))
            .map(known -> evaluator.path(from, known))
            .toList()
            .reversed();
    boolean complete = to.domain() != null && !to.unresolved();
    return received.stream()
        .filter(path -> path.ports().contains(port))
        .findFirst()
        .orElseGet(
            () -> complete || received.isEmpty() ? evaluator.path(from, to) : received.getFirst());
  }

  private Stream<Party> received(String endpointId, Party to) {
    return to.unresolved()
        ? grants.addressesOf(endpointId, to.name()).stream()
            .map(ip -> new Party(IpAddress.of(ip), null, to.name()))
        : grants.namesOf(endpointId, to.address().toInetAddress()).stream()
            .map(name -> new Party(to.address(), null, name));
  }
}
