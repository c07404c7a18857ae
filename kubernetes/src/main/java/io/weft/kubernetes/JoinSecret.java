package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.arbiter.Roster;
import io.weft.security.token.InvalidTokenException;
import io.weft.security.token.JoinToken;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One version of the Secret through which nodes find their cluster. It is empty, claimed (it names
 * a cluster) or published (it also has a token). Every write is a compare-and-swap.
 */
record JoinSecret(Secret object) {
  static final String NAME = "weft-join";

  /**
   * The name of the Secret with the worker token. Only admin nodes write it, and no node claims it.
   */
  static final String WORKER_NAME = "weft-join-worker";

  /** The name prefix of a cluster that a Kubernetes node has founded. */
  static final String FOUNDED = "k8s-";

  static JoinSecret read(KubernetesClient client, String name) {
    return of(name, client.secrets().withName(name).get());
  }

  static JoinSecret of(String name, @Nullable Secret object) {
    if (object == null) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the Secret " + name + " is missing: apply the chart or the manifest again");
    }
    return new JoinSecret(object);
  }

  String cluster() {
    return value("cluster");
  }

  String token() {
    return value("token");
  }

  /** The CA that the token pins; empty without a valid token. */
  String tokenCa() {
    try {
      return JoinToken.parse(token()).caFingerprint();
    } catch (InvalidTokenException _) {
      return "";
    }
  }

  List<String> seeds() {
    return Stream.of(value("seeds").split("[,\\s]+", -1)).filter(seed -> !seed.isEmpty()).toList();
  }

  /**
   * The name of the cluster that a node would found. It is deterministic, so that a founder
   * recognizes its own claim after a crash, but it never repeats an earlier name.
   */
  String clusterFoundedBy(String node, Roster roster) {
    return FOUNDED
        + Names.digest(
            object.getMetadata().getUid()
                + node
                + roster.cluster()
                + String.join("", roster.retired()));
  }

  /** Updates the Secret, or fails if it has changed since this version. */
  void replace(KubernetesClient client, String cluster, String token, List<String> seeds) {
    Map<String, String> values =
        Map.of("cluster", cluster, "token", token, "seeds", String.join(",", seeds));
    client.resource(new SecretBuilder(object).withStringData(values).build()).update();
  }

  private String value(String key) {
    return new String(
            Base64.getDecoder().decode(object.getData().getOrDefault(key, "")),
            StandardCharsets.UTF_8)
        .strip();
  }

  @Override
  public String toString() {
    return NAME;
  }
}
