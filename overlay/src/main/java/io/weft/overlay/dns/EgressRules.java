package io.weft.overlay.dns;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyPeer;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The egress rules of the policies that select an endpoint, as far as they concern DNS.
 *
 * @param isolated whether any policy isolates its egress
 * @param opensNames whether a rule lets it resolve every outside name
 */
public record EgressRules(
    List<Policy.Rule> rules, List<DomainPeer> domains, boolean isolated, boolean opensNames) {
  public static final EgressRules NONE = new EgressRules(List.of());

  private static final int DNS_PORT = 53;

  public EgressRules(List<Policy.Rule> rules) {
    this(rules, !rules.isEmpty());
  }

  public EgressRules(List<Policy.Rule> rules, boolean isolated) {
    this(rules, rules.stream().flatMap(Policy.Rule::domains).toList(), isolated, opensNames(rules));
  }

  /**
   * A query can carry data out, so all names resolve only if a rule lets data reach every
   * destination, or is meant for DNS. Beside domain rules, a rule for one DNS server opens only
   * that.
   */
  private static boolean opensNames(List<Policy.Rule> rules) {
    return rules.stream()
            .anyMatch(rule ->
                rule.peers().isEmpty()
                    || rule.blocks().anyMatch(block -> block.cidr().length() == 0))
        || (rules.stream().noneMatch(Policy.Rule::hasDomains)
            && rules.stream().anyMatch(EgressRules::isForDns));
  }

  private static boolean isForDns(Policy.Rule rule) {
    return rule.ports().stream()
            .anyMatch(port ->
                port.protocol() != PortRange.Protocol.SCTP
                    && port.first() <= DNS_PORT
                    && DNS_PORT <= port.last())
        && rule.peers().stream()
            .anyMatch(peer -> peer instanceof PolicyPeer.Addresses || isClusterDns(peer));
  }

  /**
   * Whether a NetworkPolicy's peer stands for the DNS pods of Kubernetes, whose job Weft's resolver
   * has.
   */
  private static boolean isClusterDns(PolicyPeer peer) {
    return peer instanceof PolicyPeer.Endpoints pods
        && (pods.namespaces() != null
            || "kube-dns".equals(pods.selector().labels().get("k8s-app")));
  }

  /** Whether the resolver checks each outside name, to refuse it or to open its addresses. */
  public boolean limitsNames() {
    return hasDomains() || (isolated && !opensNames);
  }

  /** Whether the resolver answers for an outside name. */
  public boolean resolves(String name) {
    return !isolated || opensNames || allows(name);
  }

  /** The rules of several endpoints that share a namespace. */
  public static EgressRules union(List<EgressRules> all) {
    return new EgressRules(
        all.stream().flatMap(each -> each.rules.stream()).toList(),
        all.stream().anyMatch(EgressRules::isolated));
  }

  /** Empty if none of the policies isolates egress. */
  public static Optional<EgressRules> of(List<Policy> selecting) {
    return selecting.stream().anyMatch(p -> p.directions().containsKey(PolicyDirection.EGRESS))
        ? Optional.of(
            new EgressRules(
                selecting.stream().flatMap(p -> p.rules(PolicyDirection.EGRESS).stream()).toList(),
                true))
        : Optional.empty();
  }

  public boolean hasDomains() {
    return !domains.isEmpty();
  }

  public boolean allows(String name) {
    for (DomainPeer domain : domains) {
      if (domain.matches(name)) {
        return true;
      }
    }
    return false;
  }

  boolean overlaps(String zone) {
    return allows(zone) || domains.stream().anyMatch(d -> d.pattern().endsWith("." + zone));
  }

  /** The addresses whose port 53 the rules open for this protocol. */
  public List<IpBlock> serverBlocks(PortRange.Protocol protocol) {
    return openingDns(protocol)
        .flatMap(rule -> rule.peers().isEmpty() ? IpBlock.ANY.stream() : rule.blocks())
        .toList();
  }

  /** Whether a domain rule opens port 53 of an address that the name resolved to. */
  public boolean opensServer(PortRange.Protocol protocol, String name, InetAddress address) {
    return openingDns(protocol)
        .flatMap(Policy.Rule::domains)
        .anyMatch(domain -> domain.matches(name) && domain.permits(address));
  }

  private Stream<Policy.Rule> openingDns(PortRange.Protocol protocol) {
    return opening(new PortRange(protocol, DNS_PORT, DNS_PORT));
  }

  private Stream<Policy.Rule> opening(PortRange dns) {
    return rules.stream()
        .filter(
            rule -> rule.portCount() == 0 || rule.ports().stream().anyMatch(p -> p.contains(dns)));
  }

  /** Whether the endpoint itself may query an outside server. */
  public boolean reaches(InetAddress server) {
    return reaches(server, DNS_PORT);
  }

  public boolean reaches(InetAddress server, int port) {
    return opening(new PortRange(PortRange.Protocol.UDP, port, port))
        .anyMatch(rule ->
            rule.peers().isEmpty()
                || rule.blocks().anyMatch(b -> b.contains(IpAddress.of(server))));
  }
}
