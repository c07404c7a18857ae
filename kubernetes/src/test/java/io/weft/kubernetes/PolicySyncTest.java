package io.weft.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class PolicySyncTest {
  private static final String ALLOW = "{podSelector: {}, ingress: [{ports: [{port: 80}]}]}";

  private final Policy allow = policy("allow", ALLOW);
  private final Policy deny = policy("deny", "{podSelector: {}}");
  private final List<RegistryCommand> committed = new ArrayList<>();
  private final List<String> rejected = new ArrayList<>();
  private Predicate<RegistryCommand> refuses = _ -> false;
  private int policyCount;

  @Test
  void allowRulesPrecedeDefaultDeniesAndRemovals() {
    Policy old = policy("old", ALLOW);
    Policy same = policy("same", ALLOW);
    assertThat(replace(Set.of(old, same), deny, same, allow)).isTrue();
    assertThat(committed)
        .containsExactly(apply(allow), apply(deny), new PolicyCommands.RemovePolicy(old.id()));
  }

  @Test
  void anEditedPolicyIsReplacedInPlace() {
    assertThat(replace(Set.of(policy("allow", ALLOW.replace("80", "81"))), allow)).isTrue();
    assertThat(committed).containsExactly(apply(allow));
  }

  @Test
  void refusedRulesStillIsolateThePods() {
    refuses = apply(allow)::equals;
    Policy closed = PolicyTranslation.withoutRules(allow);
    assertThat(replace(Set.of(), allow)).isTrue();
    assertThat(replace(Set.of(closed), allow)).isTrue();
    assertThat(committed).containsExactly(apply(closed));
    assertThat(rejected).containsOnly("k8s_shop_allow: full");
  }

  @Test
  void aFullRegistryLeavesThePodsUnprotected() {
    refuses = _ -> true;
    assertThat(replace(Set.of(), allow)).isFalse();
  }

  @Test
  void partsOfALargePolicyLeaveRoomForDefaultDenies() {
    policyCount = RegistryLimits.MAX_POLICIES * 3 / 4;
    Policy part = new Policy(deny.name() + "_1", "pods", allow.select(), allow.directions(), true);
    assertThat(replace(Set.of(), part, deny)).isTrue();
    assertThat(committed).containsExactly(apply(deny));
    assertThat(rejected).singleElement().asString().contains("nearly full");
  }

  private boolean replace(Set<Policy> stored, Policy... desired) {
    return new PolicySync.Writer(this::submit, () -> policyCount, rejected::add)
        .replace(stored, new LinkedHashSet<>(List.of(desired)));
  }

  private Optional<String> submit(RegistryCommand command) {
    if (refuses.test(command)) {
      return Optional.of("full");
    }
    committed.add(command);
    return Optional.empty();
  }

  private static RegistryCommand apply(Policy policy) {
    return new PolicyCommands.ApplyPolicy(policy);
  }

  private static Policy policy(String name, String spec) {
    String yaml = "metadata: {namespace: shop, name: %s}\nspec: %s".formatted(name, spec);
    return new PolicyTranslation("pods")
        .translate(Serialization.unmarshal(yaml, NetworkPolicy.class), _ -> {})
        .getFirst();
  }
}
