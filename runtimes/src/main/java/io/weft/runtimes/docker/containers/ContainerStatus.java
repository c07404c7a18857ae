package io.weft.runtimes.docker.containers;

import tools.jackson.databind.JsonNode;

/** A container's state and health. */
public enum ContainerStatus {
  STOPPED,
  PAUSED,
  STARTING,
  UNHEALTHY,

  /** Running, with a passing health check or none. */
  READY;

  static ContainerStatus ofInspection(JsonNode state) {
    return of(state.path("Status").asString(""), state.at("/Health/Status").asString(""));
  }

  /** Older engines list health only as text. */
  static ContainerStatus ofSummary(JsonNode summary) {
    return of(
        summary.path("State").asString(""),
        summary.path("Status").asString("").replaceFirst(".*\\((health: )?(\\w+)\\)$", "$2"));
  }

  private static ContainerStatus of(String state, String health) {
    if (!state.equals("running")) {
      return state.equals("paused") ? PAUSED : STOPPED;
    }
    return switch (health) {
      case "unhealthy" -> UNHEALTHY;
      case "starting" -> STARTING;
      default -> READY;
    };
  }
}
