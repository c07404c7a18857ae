package io.weft.kubernetes;

import static io.weft.kubernetes.TestPolicies.ALLOW;
import static io.weft.kubernetes.TestPolicies.DENY;
import static io.weft.kubernetes.TestPolicies.TRANSLATION;
import static io.weft.kubernetes.TestPolicies.index;
import static io.weft.kubernetes.TestPolicies.policy;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.codec.EncodedPolicy;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PolicySyncTest implements PolicySync.Backend {
  private final Policy allow = policy("shop", "web", ALLOW);
  private final Policy deny = policy("shop", "deny", DENY);
  private final PolicySync sync = new PolicySync(TRANSLATION, this);
  private final List<RegistryCommand> committed = new ArrayList<>();
  private final List<String> refreshed = new ArrayList<>();
  private PolicyIndex stored = PolicyIndex.EMPTY;
  private PolicyIndex onServer = PolicyIndex.EMPTY;
  private Predicate<RegistryCommand> refuses = _ -> false;
  private int capacity = 8;

  @Test
  void allowRulesPrecedeDefaultDeniesAndRemovals() {
    Policy old = policy("shop", "old", ALLOW);
    Policy other = policy("shop-2", "same", ALLOW);
    stored = index(old, other);
    copy(deny, other, allow);
    assertThat(committed)
        .containsExactly(apply(allow), apply(deny), new PolicyCommands.RemovePolicy(old.id()));
    assertThat(refreshed).containsExactly("shop");
  }

  @Test
  void anEditedPolicyIsReplacedInPlaceEvenInAFullRegistry() {
    capacity = 1;
    stored = index(policy("shop", "web", ALLOW.replace("80", "81")));
    copy(allow);
    assertThat(committed).containsExactly(apply(allow));
  }

  @Test
  void aLaggingWatchDoesNotRemoveWhatAnotherNodeHasAdded() {
    stored = index(deny);
    onServer = index(deny);
    sync.copy(PolicyIndex.EMPTY);
    assertThat(committed).isEmpty();
  }

  @Test
  void aRemovedCopyIsRestored() {
    copy(deny);
    copy(deny);
    stored = PolicyIndex.EMPTY;
    copy(deny);
    assertThat(stored.all()).containsExactly(deny);
  }

  @Test
  void refusedRulesStillIsolateThePods() {
    refuses = apply(allow)::equals;
    copy(allow);
    copy(allow);
    assertThat(committed).containsExactly(apply(PolicyTranslation.withoutRules(allow)));
    assertThat(sync.rejected()).containsOnlyKeys(allow.id());
  }

  @Test
  void aFullRegistryIsolatesOnlyTheNamespacesThatDoNotFit() {
    capacity = 2;
    copy(policy("first", "web", ALLOW), deny);
    assertThat(isIsolated("shop")).isTrue();
    assertThat(isIsolated("open")).isFalse();
    sync.retryRejected();
    copy(deny);
    sync.retryRejected();
    copy(deny);
    assertThat(stored.all()).containsExactly(deny);
    assertThat(sync.rejected()).isEmpty();
  }

  @Test
  void moreMissingNamespacesThanOneEntryCanNameAreIsolatedToo() {
    List<String> namespaces = IntStream.range(0, 190).mapToObj(i -> "n".repeat(60) + i).toList();
    onServer = index(namespaces.stream().map(n -> policy(n, "deny", DENY)).toArray(Policy[]::new));
    IntStream.range(0, 4).forEach(_ -> sync.copy(onServer));
    assertThat(namespaces).allMatch(this::isIsolated);
    assertThat(isIsolated("open")).isFalse();
  }

  @Test
  void partsOfALargePolicyLeaveRoomForDefaultDenies() {
    String rules =
        IntStream.rangeClosed(1, 40)
            .mapToObj("{ports: [{port: %d}]}"::formatted)
            .collect(Collectors.joining(","));
    Policy large = policy("large", "p", "{ingress: [" + rules + "]}");
    copy(large, deny);
    assertThat(stored.all()).contains(deny, PolicyTranslation.withoutRules(large));
    assertThat(sync.rejected()).containsOnlyKeys(large.id());
  }

  @Test
  void thePlaceholderCoversEveryMomentWithoutCopies() {
    Policy own = new Policy("k8s_shop_own", "pods", LabelSelector.ALL, deny.directions(), true);
    stored = index(deny, own);
    sync.clear();
    assertThat(sync.isCopied()).isFalse();
    copy(deny);
    assertThat(committed)
        .containsExactly(
            apply(TRANSLATION.isolateAll()),
            new PolicyCommands.RemovePolicy(deny.id()),
            apply(deny),
            new PolicyCommands.RemovePolicy(TRANSLATION.isolateAll().id()));
  }

  private void copy(Policy... policies) {
    onServer = index(policies);
    sync.copy(onServer);
  }

  private boolean isIsolated(String namespace) {
    return stored.in("pods").selects(Map.of(PodMetadata.NAMESPACE, namespace));
  }

  private static RegistryCommand apply(Policy policy) {
    return new PolicyCommands.ApplyPolicy(policy);
  }

  @Override
  public PolicyIndex stored() {
    return stored;
  }

  @Override
  public int capacity() {
    return capacity;
  }

  @Override
  public void catchUp() {}

  @Override
  public PolicyIndex refresh(String namespace) {
    refreshed.add(namespace);
    return onServer;
  }

  @Override
  public Optional<String> submit(RegistryCommand command) {
    PolicyIndex next =
        command instanceof PolicyCommands.ApplyPolicy(Policy policy)
            ? stored.with(EncodedPolicy.of(policy))
            : stored.without(((PolicyCommands.RemovePolicy) command).name());
    if (refuses.test(command) || next.size() > capacity) {
      return Optional.of("full");
    }
    stored = next;
    committed.add(command);
    return Optional.empty();
  }

  @Override
  public Set<String> namespacesWithEndpoints() {
    return Set.of("open", "shop");
  }
}
