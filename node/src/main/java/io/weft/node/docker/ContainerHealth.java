package io.weft.node.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.overlay.agent.services.ServiceInput;
import io.weft.overlay.service.BackendState;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Tells load balancing which containers Docker finds unhealthy, has paused, or is stopping. */
final class ContainerHealth {
  /** SIGINT, SIGQUIT, SIGKILL and SIGTERM. Others usually ask for a reload. */
  private static final Set<String> STOP_SIGNALS = Set.of("2", "3", "9", "15");

  /** A container that outlives its signal by this much returns to service. */
  private static final long STOPPING_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final ControlPlane control;
  private final Engine engine;
  private final Map<String, Long> signalled = new ConcurrentHashMap<>();

  ContainerHealth(ControlPlane control, Engine engine) {
    this.control = control;
    this.engine = engine;
  }

  /** Takes a line of the engine's event stream. Thread-safe. */
  void observe(String line) throws IOException {
    JsonNode event = Engine.JSON.readTree(line);
    String action = event.path("Action").asText();
    String container = event.at("/Actor/ID").asText();
    if (action.equals("kill")
        && STOP_SIGNALS.contains(event.at("/Actor/Attributes/signal").asText())) {
      signalled.put(container, System.nanoTime());
    } else if (action.equals("start")) {
      signalled.remove(container);
    }
  }

  void report() throws IOException {
    signalled.values().removeIf(nanos -> System.nanoTime() - nanos > STOPPING_NANOS);
    if (control.balancedServices().isEmpty()) {
      return;
    }
    Map<String, BackendState> states = new HashMap<>();
    for (JsonNode container : engine.running()) {
      container
          .at("/NetworkSettings/Networks")
          .forEach(network -> states.put(network.path("EndpointID").asText(), stateOf(container)));
    }
    var _ = control.ask(_ -> new ServiceInput.EngineHealth(states));
  }

  private BackendState stateOf(JsonNode container) {
    String status = container.path("Status").asText();
    if (signalled.containsKey(container.path("Id").asText())) {
      return BackendState.DRAINING;
    }
    if (status.endsWith("(unhealthy)") || !container.path("State").asText().equals("running")) {
      return BackendState.UNHEALTHY;
    }
    return status.endsWith("(health: starting)") ? BackendState.STARTING : BackendState.HEALTHY;
  }
}
