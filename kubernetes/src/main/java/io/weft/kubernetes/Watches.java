package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Informable;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.BasicItemStore;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;

/**
 * This node's caches of API objects. They reconnect indefinitely, and relist when a watch expires.
 */
final class Watches implements AutoCloseable {
  private static final long PAGE_SIZE = 200;

  final SharedIndexInformer<Pod> pods;
  final SharedIndexInformer<Namespace> namespaces;
  private final PolicyWatch policies;
  private final SharedIndexInformer<Node> node;
  private final Map<String, SharedIndexInformer<Secret>> secrets = new TreeMap<>();
  private final List<SharedIndexInformer<?>> all = new ArrayList<>();
  private volatile String lastFailure = "not connected";

  Watches(KubernetesClient client, NodeOptions options, PolicyWatch policies, Runnable changed) {
    String nodeName = options.node;
    pods = watch(client.pods().inAnyNamespace().withField("spec.nodeName", nodeName), changed);
    namespaces = watch(client.namespaces().withLimit(PAGE_SIZE), changed);
    this.policies = policies;
    node = watch(client.nodes().withName(nodeName), changed);
    for (String name :
        options.adminLabel == null || options.worker
            ? List.of(options.secret())
            : List.of(JoinSecret.NAME, JoinSecret.WORKER_NAME)) {
      secrets.put(name, watch(client.secrets().withName(name), changed));
    }
  }

  /** Whether every cache is filled and receives updates. */
  boolean current() {
    try {
      return policies.isCurrent()
          && all.stream().allMatch(informer -> informer.hasSynced() && informer.isWatching());
    } catch (CancellationException | CompletionException _) {
      return false; // isWatching rethrows the failure of the last attempt
    }
  }

  String lastFailure() {
    return policies.failure().orElse(lastFailure);
  }

  /** This Node's UID; empty if the Node does not exist. */
  String nodeUid() {
    return node().map(own -> own.getMetadata().getUid()).orElse("");
  }

  Optional<Node> node() {
    return node.getStore().list().stream().findFirst();
  }

  JoinSecret secret(String name) {
    return JoinSecret.of(
        name,
        Objects.requireNonNull(secrets.get(name)).getStore().list().stream()
            .findFirst()
            .orElse(null));
  }

  private <T extends HasMetadata> SharedIndexInformer<T> watch(
      Informable<T> resource, Runnable changed) {
    SharedIndexInformer<T> informer = resource.runnableInformer(0);
    informer.itemStore(new CompactStore<>());
    informer.exceptionHandler((_, failure) -> {
      lastFailure = Failures.describe(failure);
      return true;
    });
    informer.addEventHandler(
        new ResourceEventHandler<T>() {
          @Override
          public void onAdd(T object) {
            if (!(object instanceof Namespace)) { // a new one has no pods
              changed.run();
            }
          }

          @Override
          public void onUpdate(T before, T after) {
            changed.run();
          }

          @Override
          public void onDelete(T object, boolean finalStateUnknown) {
            changed.run();
          }
        });
    informer.start().thenRun(changed);
    all.add(informer);
    return informer;
  }

  /** Drops the bulk of a namespace, which nothing reads. */
  private static final class CompactStore<T extends HasMetadata> extends BasicItemStore<T> {
    CompactStore() {
      super(Cache::metaNamespaceKeyFunc);
    }

    @Override
    public T put(String key, T object) {
      if (object instanceof Namespace namespace) {
        namespace.getMetadata().setManagedFields(List.of());
        namespace.getMetadata().setAnnotations(Map.of());
        namespace.setSpec(null);
        namespace.setStatus(null);
      }
      return super.put(key, object);
    }
  }

  @Override
  public void close() {
    all.forEach(SharedIndexInformer::close);
  }
}
