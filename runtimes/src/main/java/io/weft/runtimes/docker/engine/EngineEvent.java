package io.weft.runtimes.docker.engine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import tools.jackson.databind.JsonNode;

/**
 * An event of the engine.
 *
 * @param kind its type and action, such as {@code network connect}
 * @param id the container or network
 */
public record EngineEvent(String kind, String id, JsonNode attributes, Instant time) {
  public static EngineEvent parse(String line) throws IOException {
    JsonNode event = Engine.parse(line.getBytes(StandardCharsets.UTF_8));
    return new EngineEvent(
        event.path("Type").asString("") + " " + event.path("Action").asString(""),
        event.at("/Actor/ID").asString(""),
        event.at("/Actor/Attributes"),
        Instant.EPOCH.plusNanos(event.path("timeNano").asLong(0)));
  }

  /** The container that it concerns; empty if there is none. */
  public String container() {
    return kind.startsWith("container ") ? id : attributes.path("container").asString("");
  }
}
