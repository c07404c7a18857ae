package io.weft.overlay.registry;

import io.weft.overlay.registry.proto.NetworkPolicy;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Policies as they stand in commands and snapshots. */
final class PolicyCodec {
  private PolicyCodec() {}

  static NetworkPolicy encode(Policy policy) {
    NetworkPolicy.Builder proto =
        NetworkPolicy.newBuilder()
            .setName(policy.name())
            .setNetwork(policy.network())
            .setSelect(labels(policy.select()));
    for (Policy.Rule rule : policy.allow()) {
      NetworkPolicy.Rule.Builder allow = proto.addAllowBuilder();
      if (rule.from() != null) {
        allow.setFrom(labels(rule.from()));
      }
      if (rule.cidr() != null) {
        allow.setCidr(ProtoValues.block(rule.cidr()));
      }
      rule.ports().forEach(range -> allow.addPorts(range.toString()));
    }
    return proto.build();
  }

  static Policy decode(NetworkPolicy proto) throws MalformedRegistryException {
    List<Policy.Rule> rules = new ArrayList<>();
    for (NetworkPolicy.Rule rule : proto.getAllowList()) {
      try {
        rules.add(
            new Policy.Rule(
                rule.hasFrom() ? selector(rule.getFrom()) : null,
                rule.hasCidr() ? ProtoValues.block(rule.getCidr()) : null,
                rule.getPortsList().stream().map(PortRange::parse).toList()));
      } catch (IllegalArgumentException e) {
        throw new MalformedRegistryException(String.valueOf(e.getMessage()));
      }
    }
    return new Policy(proto.getName(), proto.getNetwork(), selector(proto.getSelect()), rules);
  }

  private static NetworkPolicy.Labels labels(LabelSelector selector) {
    NetworkPolicy.Labels.Builder proto = NetworkPolicy.Labels.newBuilder();
    selector.labels().forEach((key, value) -> proto.addLabelsBuilder().setKey(key).setValue(value));
    return proto.build();
  }

  private static LabelSelector selector(NetworkPolicy.Labels proto) {
    SortedMap<String, String> labels = new TreeMap<>();
    proto.getLabelsList().forEach(label -> labels.put(label.getKey(), label.getValue()));
    return new LabelSelector(labels);
  }
}
