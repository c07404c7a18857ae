package io.weft.runtimes.docker.containers;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.node.api.HttpExchange;
import io.weft.overlay.agent.services.ServiceInput;
import io.weft.overlay.service.BackendState;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.Engine;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Tells load balancing which containers Docker finds unhealthy, has paused, or is stopping. */
public final class ContainerHealth {
  /** SIGINT, SIGQUIT, SIGKILL and SIGTERM. Others usually ask for a reload. */
  private static final Set<String> STOP_SIGNALS = Set.of("2", "3", "9", "15");

  /** Other signals that images name in STOPSIGNAL. */
  private static final Map<String, String> SIGNAL_NUMBERS =
      Map.of("HUP", "1", "USR1", "10", "USR2", "12", "WINCH", "28", "PWR", "30", "RTMIN+3", "37");

  /** A container that outlives its signal by this much returns to service. */
  private static final Duration STOPPING = Duration.ofMinutes(1);

  /**
   * A stop signal, which the engine shows only as an event. It concerns one run of a container, and
   * each run has new endpoints.
   *
   * @param endpoints empty until the container is next listed
   */
  private record Signal(long nanos, List<String> endpoints) {
    /**
     * Returns this signal with the container's current endpoints, or null if it has started again.
     */
    @Nullable Signal listedWith(List<String> current) {
      return endpoints.isEmpty() || !Collections.disjoint(endpoints, current)
          ? new Signal(nanos, current)
          : null;
    }
  }

  private final ControlPlane control;
  private final Engine engine;
  private final Map<String, Signal> signalled = new ConcurrentHashMap<>();

  /** The last report, by endpoint. */
  private Map<String, BackendState> reported = Map.of();

  public ContainerHealth(ControlPlane control, Engine engine) {
    this.control = control;
    this.engine = engine;
  }

  /** Replaces what is known with the engine's view. Call it after subscribing to events. */
  public void resync() throws IOException {
    signalled.clear();
    try (HttpExchange history = engine.history(Instant.now().minus(STOPPING), "kill", "start")) {
      for (String line = "{}"; line != null; line = history.readLine(Engine.TIMEOUT_MILLIS)) {
        observe(line);
      }
    }
  }

  /** Takes a line of the engine's event stream. Thread-safe. */
  public void observe(String line) throws IOException {
    JsonNode event = Engine.JSON.readTree(line);
    String action = event.path("Action").asText();
    String container = event.at("/Actor/ID").asText();
    if (action.equals("kill") && stops(container, event.at("/Actor/Attributes/signal").asText())) {
      Instant sent = Instant.EPOCH.plusNanos(event.path("timeNano").asLong());
      long ageNanos = Math.max(0, Duration.between(sent, Instant.now()).toNanos());
      signalled.put(container, new Signal(System.nanoTime() - ageNanos, List.of()));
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

  public void report() throws IOException {
    signalled.values().removeIf(signal -> System.nanoTime() - signal.nanos() > STOPPING.toNanos());
    if (control.balancedServices().isEmpty()) {
      reported = Map.of();
      return;
    }
    Map<String, BackendState> states = new HashMap<>();
    for (JsonNode container : engine.running()) {
      List<String> endpoints =
          container.at("/NetworkSettings/Networks").findValuesAsText("EndpointID");
      Signal signal =
          signalled.computeIfPresent(
              container.path("Id").asText(), (_, sent) -> sent.listedWith(endpoints));
      BackendState state = signal != null ? BackendState.DRAINING : stateOf(container, endpoints);
      endpoints.forEach(endpoint -> states.put(endpoint, state));
    }
    reported = states;
    var _ = control.ask(_ -> new ServiceInput.EngineHealth(states));
  }

  private BackendState stateOf(JsonNode container, List<String> endpoints) {
    // Live restore resets the status until the next check, although the process is the same.
    boolean passed = endpoints.stream().anyMatch(id -> reported.get(id) == BackendState.HEALTHY);
    return switch (ContainerStatus.of(container)) {
      case STOPPED, PAUSED, UNHEALTHY -> BackendState.UNHEALTHY;
      case STARTING -> passed ? BackendState.HEALTHY : BackendState.STARTING;
      case READY -> BackendState.HEALTHY;
    };
  }
}
