package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.control.CoreClient;
import io.weft.node.runtime.PodHook;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LabelUse;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Stage;
import io.weft.overlay.registry.NetworkPolicies;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Labels this node's pod endpoints before their first packet, and keeps the labels current. */
record PodSync(KubernetesClient client, CoreClient calls, PolicySource policies, CniFiles files)
    implements PodHook {
  /**
   * Reads a pod from the API server, because the kubelet's watch may be ahead of this node's
   * caches.
   */
  @Override
  public Metadata describe(String namespace, String name, String uid) {
    try {
      policies.watch.refresh(namespace);
      return fetch(namespace, name, uid)
          .orElseThrow(() ->
              new ApiException(
                  ErrorKind.REFUSED,
                  "the API server has no pod %s/%s with UID %s".formatted(namespace, name, uid)));
    } catch (KubernetesClientException e) {
      throw new ApiException(ErrorKind.REFUSED, Failures.describe(e), e);
    }
  }

  void reconcile(Watches watches) {
    NetworkPolicies stored = storedPolicies();
    List<LabelUse> uses = calls.services(ServiceQueries::labelUses);
    List<CompletableFuture<LocalEndpoint>> updates = new ArrayList<>();
    for (LocalEndpoint endpoint : calls.endpoints(EndpointQueries::localEndpoints)) {
      Map<String, String> labels = endpoint.record().labels();
      String namespace =
          labels.getOrDefault(PodMetadata.NAMESPACE, labels.getOrDefault(PodMetadata.OVERFLOW, ""));
      String name = labels.getOrDefault(PodMetadata.POD, "");
      String uid = labels.getOrDefault(PodMetadata.UID, "");
      Optional<Metadata> cached =
          metadata(
              watches.pods.getStore().getByKey(namespace + "/" + name),
              watches.namespaces.getStore().getByKey(namespace),
              uid,
              stored,
              uses);
      if (cached.isPresent() && !cached.get().labels().equals(labels)) {
        fetch(namespace, name, uid)
            .ifPresent(metadata -> updates.add(relabelOrIsolate(endpoint, metadata)));
      }
    }
    updates.forEach(CompletableFuture::join); // last, so that one refusal does not block other pods
  }

  /**
   * Relabels an endpoint, or isolates it if the new labels are refused. With its previous labels, a
   * pod could escape a policy.
   */
  private CompletableFuture<LocalEndpoint> relabelOrIsolate(
      LocalEndpoint endpoint, Metadata metadata) {
    return relabel(endpoint, metadata)
        .exceptionallyComposeAsync(refusal -> {
          if (refusal instanceof ApiException e && e.kind() == ErrorKind.NOT_FOUND_OR_FALSE) {
            return CompletableFuture.completedFuture(endpoint); // deleted meanwhile
          }
          policies.isolateOverflow();
          return relabel(endpoint, PodMetadata.overflow(metadata))
              .thenCompose(_ ->
                  CompletableFuture.failedFuture(
                      new ApiException(
                          ErrorKind.REFUSED, metadata.name() + ": " + refusal.getMessage())));
        });
  }

  private CompletableFuture<LocalEndpoint> relabel(LocalEndpoint endpoint, Metadata metadata) {
    // The lowest stage leaves the endpoint in its present one.
    return calls.ask(reply ->
        new HostInput.EndpointStep(
            new EndpointRequest.Join(
                endpoint.owner(), metadata, endpoint.netns(), Stage.CREATED, reply)));
  }

  private Optional<Metadata> fetch(String namespace, String name, String uid) {
    return metadata(
        client.pods().inNamespace(namespace).withName(name).get(),
        client.namespaces().withName(namespace).get(),
        uid,
        storedPolicies(),
        calls.services(ServiceQueries::labelUses));
  }

  /**
   * A pod's metadata; empty if the pod is unknown or has another UID. A StatefulSet reuses names,
   * so the UID is compared if the runtime passes one.
   */
  private Optional<Metadata> metadata(
      @Nullable Pod pod,
      @Nullable Namespace namespace,
      String uid,
      NetworkPolicies stored,
      List<LabelUse> uses) {
    return pod != null && namespace != null && (uid.isEmpty() || uid.equals(PodMetadata.uid(pod)))
        ? Optional.of(PodMetadata.of(withoutConflictingLimits(pod), namespace, stored, uses))
        : Optional.empty();
  }

  /**
   * Lifts the agent's bandwidth limits for a pod whose egress the bandwidth plugin limits. That
   * plugin fails if the agent has set any limit on the pod.
   */
  private Pod withoutConflictingLimits(Pod pod) {
    String egress = "kubernetes.io/egress-bandwidth";
    if (!files.pluginLimitsEgress(pod.getMetadata().getAnnotations().containsKey(egress))) {
      return pod;
    }
    Map<String, String> unlimited = Map.of(egress, "0", "kubernetes.io/ingress-bandwidth", "0");
    return pod.edit().editMetadata().addToAnnotations(unlimited).endMetadata().build();
  }

  private NetworkPolicies storedPolicies() {
    return calls.policies(core -> core.policies().in(policies.translation.network()));
  }
}
