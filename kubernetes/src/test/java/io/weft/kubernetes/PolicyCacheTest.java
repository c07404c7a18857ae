package io.weft.kubernetes;

import static io.weft.kubernetes.TestPolicies.ALLOW;
import static io.weft.kubernetes.TestPolicies.DENY;
import static io.weft.kubernetes.TestPolicies.TRANSLATION;
import static io.weft.kubernetes.TestPolicies.policy;
import static io.weft.kubernetes.TestPolicies.source;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.Watcher;
import io.weft.overlay.registry.PolicyIndex;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PolicyCacheTest {
  private final List<PolicyIndex> published = new ArrayList<>();
  private final PolicyCache cache = new PolicyCache(TRANSLATION, published::add);

  @Test
  void aLaggingWatchDoesNotUndoANamespacesList() {
    cache.replaceAll(listed(source("a", "gone", 1, ALLOW)), 1);
    cache.replaceNamespace("a", listed(source("a", "p", 5, DENY)), 6);
    cache.onEvent(Watcher.Action.ADDED, source("a", "p", 2, ALLOW));
    cache.onEvent(Watcher.Action.DELETED, source("a", "p", 3, ALLOW));
    cache.onEvent(Watcher.Action.ADDED, source("ab", "p", 4, DENY));
    assertThat(published).hasSize(3);
    assertThat(published.getLast().all())
        .containsExactly(policy("a", "p", DENY), policy("ab", "p", DENY));
    cache.onEvent(Watcher.Action.DELETED, source("a", "p", 7, DENY));
    assertThat(published.getLast().all()).containsExactly(policy("ab", "p", DENY));
  }

  @Test
  void aSlowListDoesNotUndoANewerState() {
    cache.replaceAll(listed(), 1);
    cache.onEvent(Watcher.Action.ADDED, source("a", "p", 3, DENY));
    cache.replaceNamespace("a", listed(), 2);
    assertThat(published.getLast().all()).containsExactly(policy("a", "p", DENY));
    cache.replaceNamespace("b", listed(source("b", "p", 9, DENY)), 9);
    cache.replaceAll(listed(source("b", "old", 4, ALLOW)), 8);
    assertThat(published.getLast().all()).containsExactly(policy("b", "p", DENY));
  }

  @Test
  void aRestoredServerReplacesEverything() {
    cache.replaceAll(listed(), 50);
    cache.replaceNamespace("a", listed(source("a", "p", 60, ALLOW)), 60);
    cache.forgetVersions();
    cache.replaceAll(listed(), 1);
    cache.onEvent(Watcher.Action.ADDED, source("a", "q", 2, DENY));
    assertThat(published.getLast().all()).containsExactly(policy("a", "q", DENY));
  }

  @Test
  void neitherAPartialNorAnUnchangedStateIsPublished() {
    NetworkPolicy source = source("a", "p", 1, DENY);
    cache.replaceNamespace("a", listed(source), 1);
    cache.replaceAll(listed(source), 2);
    cache.replaceNamespace("a", listed(source), 3);
    assertThat(published).hasSize(1);
  }

  @Test
  void unknownFieldsIsolateUntilTheyAreRemoved() {
    cache.replaceAll(
        listed(
            source("a", "p", 1, "{podSelector: {matchLabels: {k: v}}, ingress: [{}], future: 1}"),
            source("b", "p", 2, "{podSelector: {future: 1}, ingress: [{}]}")),
        2);
    assertThat(published.getLast().all())
        .containsExactly(
            policy("a", "p", "{podSelector: {matchLabels: {k: v}}}"),
            policy("b", "p", "{policyTypes: [Ingress, Egress]}"));
    cache.onEvent(Watcher.Action.MODIFIED, source("a", "p", 3, ALLOW));
    assertThat(cache.contents().unsupported().keySet()).containsExactly("pods/k8s_b_p");
  }

  private PolicyCache.Contents listed(NetworkPolicy... sources) {
    return cache.add(PolicyCache.Contents.EMPTY, List.of(sources));
  }
}
