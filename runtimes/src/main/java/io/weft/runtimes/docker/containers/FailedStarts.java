package io.weft.runtimes.docker.containers;

import io.weft.node.api.ApiException;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.Engine;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Starts the containers that should always run, but whose last start failed. Docker applies a
 * restart policy only to a process that has run. So if the agent is away while dockerd boots, such
 * a container would stay down until the next boot.
 */
public final class FailedStarts {
  private static final Logger LOG = LoggerFactory.getLogger(FailedStarts.class);
  private static final Set<String> POLICIES = Set.of("always", "unless-stopped");

  private final ControlPlane control;
  private final Engine engine;
  private final Predicate<String> isWeftNetwork;

  public FailedStarts(ControlPlane control, Engine engine, Predicate<String> isWeftNetwork) {
    this.control = control;
    this.engine = engine;
    this.isWeftNetwork = isWeftNetwork;
  }

  /**
   * Tries each container once. Call it when the engine's API is up, by which time the starts of its
   * boot have ended. It blocks on driver calls, so it needs a thread of its own.
   */
  public void retry() {
    try {
      List<JsonNode> all = engine.all().valueStream().toList();
      List<JsonNode> owners = all.stream().filter(this::isOnWeft).toList();
      // A container that shares a namespace fails with its owner, and can start only after it.
      Stream.concat(
              owners.stream(),
              all.stream()
                  .filter(guest -> owners.stream().anyMatch(owner -> carries(owner, guest))))
          .filter(summary -> summary.path("State").asString("").equals("exited"))
          .forEach(summary -> retry(summary.path("Id").asString("")));
    } catch (IOException | ApiException e) {
      LOG.warn("event=docker-starts-not-retried cause=\"{}\"", e.getMessage());
    }
  }

  private static boolean carries(JsonNode owner, JsonNode guest) {
    return Container.carrier(guest.at("/HostConfig/NetworkMode").asString(""))
        .filter(carrier ->
            carrier.equals(owner.path("Id").asString(""))
                || owner
                    .path("Names")
                    .valueStream()
                    .anyMatch(name -> name.asString("").equals("/" + carrier)))
        .isPresent();
  }

  private boolean isOnWeft(JsonNode summary) {
    return summary
        .at("/NetworkSettings/Networks")
        .valueStream()
        .anyMatch(network -> isWeftNetwork.test(network.path("NetworkID").asString("")));
  }

  private void retry(String id) {
    String name = id;
    try {
      JsonNode container = engine.inspect(id);
      name = container.path("Name").asString("").replaceFirst("^/", "");
      String error = container.at("/State/Error").asString("");
      if (!error.isEmpty()
          && POLICIES.contains(container.at("/HostConfig/RestartPolicy/Name").asString(""))
          && !wasStoppedByUser(id)) {
        engine.start(id);
        control.event("docker-start-retried", name, "it runs; its last start had failed: " + error);
      }
    } catch (IOException | ApiException e) {
      control.event("docker-start-retried", name, "it failed again: " + e.getMessage());
    }
  }

  /** Only the engine's files have this flag, and an agent in a container may not see them. */
  private boolean wasStoppedByUser(String id) {
    try {
      return engine.stored(id).path("HasBeenManuallyStopped").asBoolean(false);
    } catch (IOException _) {
      return false;
    }
  }
}
