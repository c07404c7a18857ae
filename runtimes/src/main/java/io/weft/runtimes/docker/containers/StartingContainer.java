package io.weft.runtimes.docker.containers;

import io.weft.overlay.endpoint.MetadataBudget;
import io.weft.overlay.records.WeftLabels;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * The container of a Join.
 *
 * @param stored its configuration files; the missing node if the agent cannot see them
 */
public record StartingContainer(String id, JsonNode stored) {
  JsonNode networks() {
    return stored.at("/NetworkSettings/Networks");
  }

  /**
   * Whether it should avoid the router: it has a network stack of its own, or a {@code gw_priority}
   * that only a gateway can win with. Needs no API, but sees priorities only from the second start
   * on, when the files have the networks' IDs.
   */
  public boolean prefersGateway(String networkId, Predicate<String> isWeftNetwork) {
    return hasOwnStack()
        || networks()
            .valueStream()
            .filter(own -> idOf(own).equals(networkId))
            .anyMatch(own ->
                networks()
                    .valueStream()
                    .filter(other -> !idOf(other).isEmpty() && !isWeftNetwork.test(idOf(other)))
                    .anyMatch(other -> priorityOf(other) < priorityOf(own)));
  }

  /**
   * Its bandwidth labels. Only the engine's API can tell them from the image's, so they count as
   * the image's, which can only lower a limit.
   */
  public Map<String, String> limits() {
    Map<String, String> limits = new TreeMap<>();
    for (String key : WeftLabels.BANDWIDTH) {
      JsonNode rate = stored.at("/Config/Labels").path(key);
      if (rate.isString()) {
        limits.put(WeftLabels.fromImage(key), MetadataBudget.bounded(rate.asString("")));
      }
    }
    return limits;
  }

  boolean mayHaveHealthCheck() {
    return stored.isMissingNode()
        || stored.at("/Config/Healthcheck/Test/0").asString("").startsWith("CMD");
  }

  public boolean hasOwnStack() {
    return NetworkAccess.of(stored).ownStack();
  }

  private static String idOf(JsonNode settings) {
    return settings.path("NetworkID").asString("");
  }

  static int priorityOf(JsonNode settings) {
    return settings.path("GwPriority").asInt(0);
  }
}
