package io.weft.node.resource.policies;

import io.weft.hostnet.policy.DomainGrants;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.policy.Party;
import io.weft.overlay.policy.PolicyEvaluator;
import io.weft.overlay.policy.Verdict;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.vxlan.desired.PortRange;
import java.util.List;
import java.util.stream.Stream;

/** Completes an outside name or address from a local source's grants, as the kernel sees it. */
public record Destinations(CoreClient core, DomainGrants grants) {
  /** A connection as the policies of one network see it. */
  public record Attempt(NetworkPolicies policies, Party from, Party to, PortRange port) {
    public Verdict verdict() {
      return PolicyEvaluator.evaluate(policies, from, to, port);
    }

    public boolean lookupRefused() {
      return PolicyEvaluator.refusesLookup(policies, from, to);
    }
  }

  /** The completed attempt in the network that decides it: a container may be on several. */
  public Attempt deciding(Attempt asked) {
    List<Attempt> all = inEachNetwork(asked);
    List<Attempt> byName =
        all.stream()
            .filter(each -> PolicyEvaluator.limitsNames(each.policies(), each.from()))
            .toList();
    if (!byName.isEmpty() && byName.stream().allMatch(Attempt::lookupRefused)) {
      return byName.getFirst();
    }
    return all.stream()
        .filter(each -> !each.lookupRefused())
        .reduce((best, next) -> next.verdict().overrides(best.verdict()) ? next : best)
        .orElseThrow();
  }

  /** The verdict if the policies in audit mode were enforced too. */
  Verdict audit(Attempt asked) {
    return inEachNetwork(asked).stream()
        .map(
            each ->
                PolicyEvaluator.audit(
                    each.policies(),
                    each.from(),
                    PolicyEvaluator.refusedLookup(
                                List.of(each.policies(), each.policies().audited()),
                                each.from(),
                                asked.to())
                            .isPresent()
                        ? asked.to()
                        : each.to(),
                    each.port()))
        .reduce((best, next) -> next.overrides(best) ? next : best)
        .orElseThrow();
  }

  private List<Attempt> inEachNetwork(Attempt asked) {
    return Stream.concat(
            Stream.of(asked), core.policies(host -> inOtherNetworks(host, asked)).stream())
        .map(
            each ->
                new Attempt(
                    each.policies(),
                    each.from(),
                    complete(each.policies(), each.from(), each.to(), each.port()),
                    each.port()))
        .toList();
  }

  private static List<Attempt> inOtherNetworks(PolicyQueries host, Attempt asked) {
    EndpointRecord source = asked.from().endpoint();
    IpPrefix address = IpPrefix.host(asked.to().address().toInetAddress());
    if (source == null
        || asked.to().endpoint() != null
        || host.registry().networks().stream().anyMatch(network -> network.overlaps(address))) {
      return List.of();
    }
    List<LocalEndpoint> docker =
        host.localEndpoints().stream()
            .filter(e -> e.owner().isEngine() && !e.netns().isEmpty())
            .toList();
    return docker.stream()
        .filter(own -> own.record().id().equals(source.id()))
        .flatMap(
            own -> docker.stream().filter(e -> e.netns().equals(own.netns()) && !e.equals(own)))
        .map(
            e ->
                new Attempt(
                    host.policies().in(e.networkName()),
                    Party.of(e.record()),
                    asked.to(),
                    asked.port()))
        .toList();
  }

  /** Returns a name and address that policy allows, or else the most recent, or else {@code to}. */
  private Party complete(NetworkPolicies policies, Party from, Party to, PortRange port) {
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
