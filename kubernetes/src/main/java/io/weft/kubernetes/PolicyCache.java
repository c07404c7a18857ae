package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.Watcher;
import io.weft.collect.PersistentMap;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.codec.EncodedPolicy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The cluster's translated NetworkPolicies. Merges a watch with lists of single namespaces, by
 * resource version, so that no namespace goes back in time. Thread-safe, and without I/O.
 */
final class PolicyCache {
  /** {@code unsupported} says, by policy ID, why a policy has lost its rules. */
  record Contents(PolicyIndex policies, PersistentMap<String, String> unsupported) {
    static final Contents EMPTY = new Contents(PolicyIndex.EMPTY, PersistentMap.empty());

    private Contents without(String id) {
      return new Contents(policies.without(id), unsupported.without(id));
    }
  }

  private final PolicyTranslation translation;
  private final Consumer<PolicyIndex> changed;

  /** The namespaces that are ahead of the watch. */
  private final Map<String, Long> listedVersions = new HashMap<>();

  private volatile Contents contents = Contents.EMPTY;
  private volatile boolean complete;
  private long watchVersion;
  private long newestVersion;

  /** {@code changed} receives each complete state in order, before its update returns. */
  PolicyCache(PolicyTranslation translation, Consumer<PolicyIndex> changed) {
    this.translation = translation;
    this.changed = changed;
  }

  Contents contents() {
    return contents;
  }

  /** Whether the cache has every namespace, from a list or from the previous agent. */
  boolean isComplete() {
    return complete;
  }

  /** Where a watch resumes; 0 if all namespaces must be listed first. */
  synchronized long watchVersion() {
    return watchVersion;
  }

  synchronized long newestVersion() {
    return newestVersion;
  }

  /** Forgets all resource versions, because a restored etcd reuses them. */
  synchronized void forgetVersions() {
    listedVersions.clear();
    watchVersion = 0;
    newestVersion = 0;
  }

  /** Translates objects and adds them to {@code base}. The cache does not change. */
  Contents add(Contents base, List<NetworkPolicy> sources) {
    PolicyIndex policies = base.policies();
    PersistentMap<String, String> unsupported = base.unsupported();
    for (NetworkPolicy source : sources) {
      PolicyTranslation.Result result = translation.translate(source);
      policies = policies.with(EncodedPolicy.of(result.policy()));
      unsupported = unsupported.with(result.policy().id(), result.unsupported());
    }
    return new Contents(policies, unsupported);
  }

  synchronized void replaceAll(Contents listed, long version) {
    listedVersions.values().removeIf(ahead -> ahead <= version);
    Contents next = listed;
    for (String namespace : listedVersions.keySet()) {
      next = replace(next, namespace, contents);
    }
    advance(version);
    contents = next;
    changed.accept(next.policies());
    complete = true;
  }

  synchronized void replaceNamespace(String namespace, Contents listed, long version) {
    if (isNew(namespace, version)) {
      listedVersions.put(namespace, version);
      newestVersion = Math.max(newestVersion, version);
      update(replace(contents, namespace, listed));
    }
  }

  synchronized void onEvent(Watcher.Action action, NetworkPolicy source) {
    long version = Long.parseLong(source.getMetadata().getResourceVersion());
    if (action == Watcher.Action.BOOKMARK) {
      listedVersions.values().removeIf(ahead -> ahead <= version);
    } else if (isNew(source.getMetadata().getNamespace(), version)) {
      update(
          action == Watcher.Action.DELETED
              ? contents.without(translation.id(source))
              : add(contents, List.of(source)));
    }
    advance(version);
  }

  private boolean isNew(String namespace, long version) {
    return version > Math.max(watchVersion, listedVersions.getOrDefault(namespace, 0L));
  }

  private void advance(long version) {
    watchVersion = Math.max(watchVersion, version);
    newestVersion = Math.max(newestVersion, version);
  }

  private Contents replace(Contents base, String namespace, Contents source) {
    Contents next = base;
    for (String id : translation.inNamespace(base.policies(), namespace).keySet()) {
      if (!source.policies().byId().containsKey(id)) {
        next = next.without(id);
      }
    }
    for (var policy : translation.inNamespace(source.policies(), namespace).entrySet()) {
      next =
          new Contents(
              next.policies().with(policy.getValue()),
              next.unsupported().with(policy.getKey(), source.unsupported().get(policy.getKey())));
    }
    return next;
  }

  private void update(Contents next) {
    boolean same = next.policies().equals(contents.policies());
    contents = next;
    if (complete && !same) {
      changed.accept(next.policies());
    }
  }
}
