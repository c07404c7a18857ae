package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.arbiter.HostFacts;
import io.weft.overlay.arbiter.WorkerClaim;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Makes this host and its Node name each other, so that an admin node lists it in the roster. */
record WorkerNode(KubernetesClient client, CoreClient calls) {
  /** The chart's admission policy lets a worker write this on its own Node only. */
  private static final String HOST = "weft.kubernetes/host";

  /** The ID of the host that a Node says it runs; empty if none. */
  static String hostOf(@Nullable Node node) {
    return node == null ? "" : node.getMetadata().getAnnotations().getOrDefault(HOST, "");
  }

  void reconcile(Node node) {
    HostFacts host = calls.replica(HostFacts::of);
    String name = node.getMetadata().getName();
    String id = host.identity().id().hex();
    if (!hostOf(node).equals(id)) {
      ObjectNode patch = JsonNodeFactory.instance.objectNode();
      patch.putObject("metadata").putObject("annotations").put(HOST, id);
      client
          .nodes()
          .withName(name)
          .subresource("status")
          .patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
    }
    SortedMap<String, String> claim = new WorkerClaim(name, host.recoveryEpoch()).labels();
    if (host.reclaimed() && !calls.self().labels().entrySet().containsAll(claim.entrySet())) {
      calls.<SortedMap<String, String>>await(
          reply -> new HostInput.ChangeLabels(claim, List.of(), reply));
    }
  }
}
