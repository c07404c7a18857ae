package io.weft.overlay.registry.codec;

import com.google.common.collect.Lists;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.Assertion;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyPeer;
import io.weft.overlay.registry.proto.NetworkPolicy;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.NamedPort;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Policies in commands and snapshots. Each uses only the fields of the level that it requires. */
public final class PolicyCodec {
  private PolicyCodec() {}

  public static NetworkPolicy encode(Policy policy) {
    NetworkPolicy.Builder proto =
        NetworkPolicy.newBuilder()
            .setName(policy.name())
            .setNetwork(policy.network())
            .setAudit(policy.audit())
            .setReject(policy.reject())
            .setRestrictDns(policy.restrictDns())
            .setFilterPublished(policy.filterPublished())
            .setSelect(policy.select().encode());
    if (policy.kubernetes()) {
      policy
          .directions()
          .forEach((direction, rules) -> {
            NetworkPolicy.Rules.Builder list =
                direction == PolicyDirection.INGRESS
                    ? proto.getIngressBuilder()
                    : proto.getEgressBuilder();
            rules.forEach(rule ->
                list.addRules(
                    ports(rule)
                        .addAllPeers(rule.peers().stream().map(PolicyCodec::encode).toList())));
          });
      return proto.build();
    }
    for (Assertion test : policy.tests()) {
      proto
          .addTestsBuilder()
          .setFrom(test.from())
          .setTo(test.to())
          .addAllAllow(Lists.transform(test.allow(), PortRange::toString))
          .addAllDeny(Lists.transform(test.deny(), PortRange::toString));
    }
    proto.setTestsOnly(policy.directions().isEmpty() && !policy.tests().isEmpty());
    policy.rules(PolicyDirection.INGRESS).forEach(rule -> proto.addAllow(shortRule(rule)));
    if (policy.directions().containsKey(PolicyDirection.EGRESS)) {
      proto.setEgressOnly(!policy.directions().containsKey(PolicyDirection.INGRESS));
      NetworkPolicy.Rules.Builder egress = proto.getAllowEgressBuilder();
      policy.rules(PolicyDirection.EGRESS).forEach(rule -> egress.addRules(shortRule(rule)));
    }
    return proto.build();
  }

  private static NetworkPolicy.Rule.Builder shortRule(Policy.Rule rule) {
    NetworkPolicy.Rule.Builder proto = ports(rule);
    for (PolicyPeer peer : rule.peers()) {
      switch (peer) {
        case PolicyPeer.Endpoints from -> proto.setFrom(from.selector().encode());
        case PolicyPeer.Addresses(IpBlock block) -> proto.setCidr(ProtoValues.block(block.cidr()));
        case PolicyPeer.Domain(DomainPeer domain) -> proto.addDomains(domain.pattern());
        case PolicyPeer.OwnHost _ -> proto.setHost(true);
      }
    }
    rule.privateRanges().forEach(range -> proto.addPrivateRanges(ProtoValues.block(range)));
    return proto;
  }

  private static NetworkPolicy.Peer encode(PolicyPeer peer) {
    NetworkPolicy.Peer.Builder proto = NetworkPolicy.Peer.newBuilder();
    switch (peer) {
      case PolicyPeer.Domain _, PolicyPeer.OwnHost _ ->
          throw new IllegalArgumentException("a NetworkPolicy cannot list a domain or the host");
      case PolicyPeer.Endpoints e -> {
        Optional.ofNullable(e.pods()).ifPresent(pods -> proto.setPods(pods.encode()));
        Optional.ofNullable(e.namespaces())
            .ifPresent(namespaces -> proto.setNamespaces(namespaces.encode()));
      }
      case PolicyPeer.Addresses(IpBlock block) -> {
        proto.setCidr(ProtoValues.block(block.cidr()));
        block.except().forEach(hole -> proto.addExcept(ProtoValues.block(hole)));
      }
    }
    return proto.build();
  }

  private static NetworkPolicy.Rule.Builder ports(Policy.Rule rule) {
    NetworkPolicy.Rule.Builder proto = NetworkPolicy.Rule.newBuilder();
    rule.ports().forEach(range -> proto.addPorts(range.toString()));
    rule.namedPorts()
        .forEach(port ->
            proto.addNamedPortsBuilder().setProtocol(port.protocol().name()).setName(port.name()));
    return proto;
  }

  public static Policy decode(NetworkPolicy proto) throws MalformedRegistryException {
    try {
      Map<PolicyDirection, List<Policy.Rule>> directions = new TreeMap<>();
      if (proto.hasIngress()) {
        directions.put(PolicyDirection.INGRESS, rules(proto.getIngress()));
      }
      if (proto.hasEgress()) {
        directions.put(PolicyDirection.EGRESS, rules(proto.getEgress()));
      }
      boolean kubernetes = !directions.isEmpty();
      if (proto.hasAllowEgress()) {
        if (kubernetes) {
          throw new MalformedRegistryException("a policy mixes both formats");
        }
        directions.put(PolicyDirection.EGRESS, allowed(proto.getAllowEgress().getRulesList()));
      }
      if (proto.getEgressOnly() && (!proto.hasAllowEgress() || proto.getAllowCount() > 0)) {
        throw new MalformedRegistryException("an egress-only policy has ingress or lacks egress");
      }
      if ((kubernetes && proto.getTestsCount() > 0)
          || (proto.getTestsOnly()
              && (proto.getTestsCount() == 0
                  || proto.getAllowCount() > 0
                  || proto.hasAllowEgress()))) {
        throw new MalformedRegistryException("a policy's tests do not fit its rules");
      }
      if (!kubernetes && !proto.getEgressOnly() && !proto.getTestsOnly()) {
        directions.put(PolicyDirection.INGRESS, allowed(proto.getAllowList()));
      }
      return new Policy(
          proto.getName(),
          proto.getNetwork(),
          selector(proto.getSelect()),
          directions,
          kubernetes,
          proto.getAudit(),
          proto.getReject(),
          proto.getFilterPublished(),
          proto.getRestrictDns(),
          proto.getTestsList().stream()
              .map(t ->
                  new Assertion(
                      t.getFrom(), t.getTo(), ranges(t.getAllowList()), ranges(t.getDenyList())))
              .toList());
    } catch (IllegalArgumentException e) {
      throw new MalformedRegistryException(String.valueOf(e.getMessage()));
    }
  }

  private static List<Policy.Rule> allowed(List<NetworkPolicy.Rule> protos)
      throws MalformedRegistryException {
    List<Policy.Rule> rules = new ArrayList<>();
    for (NetworkPolicy.Rule rule : protos) {
      rules.add(
          isDomainRule(rule)
              ? domainRule(rule)
              : rule.getHost()
                  ? Policy.Rule.ofHost(ranges(rule))
                  : Policy.Rule.of(
                      rule.hasFrom() ? selector(rule.getFrom()) : null,
                      rule.hasCidr() ? ProtoValues.block(rule.getCidr()) : null,
                      ranges(rule)));
    }
    return rules;
  }

  private static boolean isDomainRule(NetworkPolicy.Rule rule) {
    return rule.getDomainsCount() > 0 || rule.getPrivateRangesCount() > 0;
  }

  private static Policy.Rule domainRule(NetworkPolicy.Rule rule) throws MalformedRegistryException {
    if (rule.hasFrom() || rule.hasCidr() || rule.hasHost()) {
      throw new MalformedRegistryException("a rule has both domains and another peer");
    }
    List<IpPrefix> privateRanges = new ArrayList<>();
    for (var range : rule.getPrivateRangesList()) {
      privateRanges.add(ProtoValues.block(range));
    }
    return Policy.Rule.ofDomains(rule.getDomainsList(), privateRanges, ranges(rule));
  }

  private static List<Policy.Rule> rules(NetworkPolicy.Rules proto)
      throws MalformedRegistryException {
    List<Policy.Rule> rules = new ArrayList<>();
    for (NetworkPolicy.Rule rule : proto.getRulesList()) {
      if (isDomainRule(rule)) {
        throw new MalformedRegistryException("a NetworkPolicy cannot list a domain");
      }
      List<PolicyPeer> peers = new ArrayList<>();
      for (NetworkPolicy.Peer peer : rule.getPeersList()) {
        peers.add(peer(peer));
      }
      rules.add(
          new Policy.Rule(
              peers,
              ranges(rule),
              rule.getNamedPortsList().stream()
                  .map(port ->
                      new NamedPort(PortRange.Protocol.valueOf(port.getProtocol()), port.getName()))
                  .toList()));
    }
    return rules;
  }

  private static List<PortRange> ranges(NetworkPolicy.Rule rule) {
    return ranges(rule.getPortsList());
  }

  private static List<PortRange> ranges(List<String> texts) {
    return texts.stream().map(PortRange::parse).toList();
  }

  private static PolicyPeer peer(NetworkPolicy.Peer proto) throws MalformedRegistryException {
    List<IpPrefix> except = new ArrayList<>();
    for (var hole : proto.getExceptList()) {
      except.add(ProtoValues.block(hole));
    }
    return PolicyPeer.of(
        proto.hasPods() ? selector(proto.getPods()) : null,
        proto.hasNamespaces() ? selector(proto.getNamespaces()) : null,
        proto.hasCidr() ? new IpBlock(ProtoValues.block(proto.getCidr()), except) : null);
  }

  static LabelSelector selector(NetworkPolicy.Labels proto) {
    SortedMap<String, String> labels = new TreeMap<>();
    for (var label : proto.getLabelsList()) {
      labels.put(label.getKey(), label.getValue());
    }
    List<LabelSelector.Expression> expressions = new ArrayList<>();
    for (var e : proto.getExpressionsList()) {
      expressions.add(
          new LabelSelector.Expression(
              e.getKey(), LabelSelector.Operator.parse(e.getOperator()), e.getValuesList()));
    }
    return new LabelSelector(labels, expressions);
  }
}
