package io.weft.runtimes.docker.engine;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Instant;

/**
 * An event of the engine.
 *
 * @param kind its type and action, such as {@code network connect}
 * @param id the container or network
 */
public record EngineEvent(String kind, String id, JsonNode attributes, Instant time) {
  public static EngineEvent parse(String line) throws IOException {
    JsonNode event = Engine.JSON.readTree(line);
    return new EngineEvent(
        event.path("Type").asText() + " " + event.path("Action").asText(),
        event.at("/Actor/ID").asText(),
        event.at("/Actor/Attributes"),
        Instant.EPOCH.plusNanos(event.path("timeNano").asLong()));
  }

  /** The container that it concerns; empty if there is none. */
  public String container() {
    return kind.startsWith("container ") ? id : attributes.path("container").asText();
  }
}
