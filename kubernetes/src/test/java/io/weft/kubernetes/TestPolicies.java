package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.codec.EncodedPolicy;

/** Policies of the network "pods". */
final class TestPolicies {
  static final PolicyTranslation TRANSLATION = new PolicyTranslation("pods");
  static final String ALLOW = "{ingress: [{ports: [{port: 80}]}]}";
  static final String DENY = "{podSelector: {}}";

  private TestPolicies() {}

  static NetworkPolicy source(String namespace, String name, long version, String spec) {
    return Serialization.unmarshal(
        "metadata: {namespace: %s, name: %s, resourceVersion: '%d'}\nspec: %s"
            .formatted(namespace, name, version, spec),
        NetworkPolicy.class);
  }

  static Policy policy(String namespace, String name, String spec) {
    return TRANSLATION.translate(source(namespace, name, 1, spec)).policy();
  }

  static PolicyIndex index(Policy... policies) {
    PolicyIndex index = PolicyIndex.EMPTY;
    for (Policy policy : policies) {
      index = index.with(EncodedPolicy.of(policy));
    }
    return index;
  }
}
