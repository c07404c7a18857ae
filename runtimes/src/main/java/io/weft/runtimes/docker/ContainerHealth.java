package io.weft.runtimes.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.overlay.agent.services.ServiceInput;
import io.weft.overlay.service.BackendState;
import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Tells load balancing which containers Docker finds unhealthy, has paused, or is stopping. */
final class ContainerHealth {
  /** SIGINT, SIGQUIT, SIGKILL and SIGTERM. Others usually ask for a reload. */
  private static final Set<String> STOP_SIGNALS = Set.of("2", "3", "9", "15");

  /** Other signals that images name in STOPSIGNAL. */
  private static final Map<String, String> SIGNAL_NUMBERS =
      Map.of("HUP", "1", "USR1", "10", "USR2", "12", "WINCH", "28", "PWR", "30", "RTMIN+3", "37");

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
    if (action.equals("kill") && stops(container, event.at("/Actor/Attributes/signal").asText())) {
      signalled.put(container, System.nanoTime());
    } else if (action.equals("start")) {
      signalled.remove(container);
    }
  }

  private boolean stops(String container, String signal) throws IOException {
    if (STOP_SIGNALS.contains(signal)) {
      return true;
    }
    if (control.balancedServices().isEmpty()) {
      return false;
    }
    String own =
        engine
            .inspect(container)
            .at("/Config/StopSignal")
            .asText()
            .toUpperCase(Locale.ROOT)
            .replaceFirst("^SIG", "");
    return signal.equals(SIGNAL_NUMBERS.getOrDefault(own, own));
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
