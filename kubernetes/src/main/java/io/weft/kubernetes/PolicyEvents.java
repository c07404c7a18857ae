package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.StoredPolicy;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns a policy's owner, with a Kubernetes Event, that its rules are not in force. */
final class PolicyEvents {
  private static final Logger LOG = LoggerFactory.getLogger("weft");

  /** How often an Event is repeated. By default, the API server deletes an Event after an hour. */
  private static final Duration REPEAT = Duration.ofMinutes(15);

  private static final Duration RETRY = Duration.ofSeconds(30);
  private static final int MAX_PER_PASS = 10;
  private static final int MAX_MESSAGE = 1_000;
  private static final int MAX_NAME = 200;

  private record Sent(StoredPolicy policy, long nanos) {}

  private final KubernetesClient client;
  private final PolicyTranslation translation;
  private final String node;
  private final Map<String, Sent> sent = new HashMap<>();
  private long retryNanos = System.nanoTime();

  PolicyEvents(KubernetesClient client, PolicyTranslation translation, String node) {
    this.client = client;
    this.translation = translation;
    this.node = node;
  }

  /**
   * Creates the Events for policies that are not in force. {@code failures} has the causes by
   * policy ID.
   */
  void report(Map<String, String> failures, PolicyIndex policies) {
    long now = System.nanoTime();
    sent.entrySet()
        .removeIf(e ->
            now - e.getValue().nanos() > REPEAT.toNanos()
                || !e.getValue().policy().equals(policies.byId().get(e.getKey())));
    if (now - retryNanos < 0) {
      return;
    }
    retryNanos = now + RETRY.toNanos(); // unless all succeed
    List<StoredPolicy> due =
        failures.keySet().stream()
            .filter(id -> !sent.containsKey(id))
            .flatMap(id -> Stream.ofNullable(policies.byId().get(id)))
            .limit(MAX_PER_PASS)
            .toList();
    for (StoredPolicy stored : due) {
      Policy policy = stored.policy();
      // The cache has neither UIDs nor the full names.
      String namespace = translation.namespaceOf(policy).orElseThrow();
      client.resources(NetworkPolicy.class).inNamespace(namespace).list().getItems().stream()
          .filter(source -> translation.id(source).equals(policy.id()))
          .forEach(source -> create(source, failures.getOrDefault(policy.id(), "")));
      sent.put(policy.id(), new Sent(stored, now));
    }
    retryNanos = now;
  }

  /**
   * Creates an Event. Every node derives the same name, so each version of a policy gets one Event.
   */
  private void create(NetworkPolicy source, String cause) {
    ObjectMeta meta = source.getMetadata();
    String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    Event event =
        new EventBuilder()
            .withNewMetadata()
            .withNamespace(meta.getNamespace())
            .withName(
                Names.fit(meta.getName(), MAX_NAME)
                    + "."
                    + Names.digest(meta.getUid() + "/" + meta.getGeneration()))
            .endMetadata()
            .withNewInvolvedObject()
            .withApiVersion(source.getApiVersion())
            .withKind(source.getKind())
            .withNamespace(meta.getNamespace())
            .withName(meta.getName())
            .withUid(meta.getUid())
            .endInvolvedObject()
            .withType("Warning")
            .withReason("RulesRejected")
            .withMessage(
                Names.fit(
                    "The selected pods are isolated without its rules: " + cause, MAX_MESSAGE))
            .withNewSource("weft", node)
            .withFirstTimestamp(now)
            .withLastTimestamp(now)
            .withCount(1)
            .build();
    try {
      client.resource(event).create();
    } catch (KubernetesClientException e) {
      // A refusal, as by one namespace's quota, must not hold up the other namespaces.
      if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
        LOG.warn("event=kubernetes-event-refused cause=\"{}\"", Failures.describe(e));
      } else if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
        throw e;
      }
    }
  }
}
