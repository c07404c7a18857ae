package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Informable;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;

/**
 * This node's caches of API objects. They reconnect indefinitely, and relist when a watch expires.
 */
final class Watches implements AutoCloseable {
  final SharedIndexInformer<Pod> pods;
  final SharedIndexInformer<Namespace> namespaces;
  final SharedIndexInformer<NetworkPolicy> policies;
  private final SharedIndexInformer<Node> node;
  private final SharedIndexInformer<Secret> secret;
  private final List<SharedIndexInformer<?>> all = new ArrayList<>();
  private volatile String lastFailure = "not connected";

  Watches(KubernetesClient client, String nodeName, Runnable changed) {
    pods = watch(client.pods().inAnyNamespace().withField("spec.nodeName", nodeName), changed);
    namespaces = watch(client.namespaces(), changed);
    policies = watch(client.resources(NetworkPolicy.class).inAnyNamespace(), changed);
    node = watch(client.nodes().withName(nodeName), changed);
    secret = watch(client.secrets().withName(JoinSecret.NAME), changed);
  }

  /** Whether every cache is filled and receives updates. */
  boolean current() {
    try {
      return all.stream().allMatch(informer -> informer.hasSynced() && informer.isWatching());
    } catch (CancellationException | CompletionException _) {
      return false; // isWatching rethrows the failure of the last attempt
    }
  }

  String lastFailure() {
    return lastFailure;
  }

  /** Empty if the Node does not exist. */
  String nodeUid() {
    return node().map(own -> own.getMetadata().getUid()).orElse("");
  }

  Optional<Node> node() {
    return node.getStore().list().stream().findFirst();
  }

  JoinSecret secret() {
    return JoinSecret.of(secret.getStore().list().stream().findFirst().orElse(null));
  }

  private <T extends HasMetadata> SharedIndexInformer<T> watch(
      Informable<T> resource, Runnable changed) {
    SharedIndexInformer<T> informer = resource.runnableInformer(0);
    informer.exceptionHandler(
        (_, failure) -> {
          lastFailure = Failures.describe(failure);
          return true;
        });
    informer.addEventHandler(
        new ResourceEventHandler<T>() {
          @Override
          public void onAdd(T object) {
            changed.run();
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

  @Override
  public void close() {
    all.forEach(SharedIndexInformer::close);
  }
}
