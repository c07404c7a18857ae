package io.weft.runtimes.docker.containers;

import com.fasterxml.jackson.databind.JsonNode;

/** A listed container's state and health. Older engines list health only as text. */
enum ContainerStatus {
  STOPPED,
  PAUSED,
  STARTING,
  UNHEALTHY,
  /** Running, with a passing health check or none. */
  READY;

  static ContainerStatus of(JsonNode container) {
    String state = container.path("State").asText();
    if (!state.equals("running")) {
      return state.equals("paused") ? PAUSED : STOPPED;
    }
    String text = container.path("Status").asText();
    if (text.endsWith("(unhealthy)")) {
      return UNHEALTHY;
    }
    return text.endsWith("(health: starting)") ? STARTING : READY;
  }
}
