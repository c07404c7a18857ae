package io.weft.runtimes.docker.containers;

import io.weft.collect.PersistentMap;
import io.weft.overlay.agent.services.ServiceInput;
import io.weft.overlay.service.BackendState;
import io.weft.runtimes.docker.agent.ControlPlane;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Tells load balancing and DNS which containers Docker finds unhealthy, has paused, or is stopping.
 */
public final class ContainerHealth {
  /** A container that outlives its signal by this much returns to service. */
  static final Duration STOPPING = Duration.ofMinutes(1);

  /** SIGINT, SIGQUIT, SIGKILL and SIGTERM. Others usually ask for a reload. */
  private static final Set<String> STOP_SIGNALS = Set.of("2", "3", "9", "15");

  /** Other signals that images name in STOPSIGNAL. */
  private static final Map<String, String> SIGNAL_NUMBERS =
      Map.of("HUP", "1", "USR1", "10", "USR2", "12", "WINCH", "28", "PWR", "30", "RTMIN+3", "37");

  private final ControlPlane control;

  /** The last report, by endpoint. */
  private Map<String, BackendState> reported = Map.of();

  public ContainerHealth(ControlPlane control) {
    this.control = control;
  }

  /** Returns the state of each endpoint, by Docker's ID. */
  public Map<String, BackendState> report(ContainerTable table) {
    Map<String, BackendState> states = states(table, reported, Instant.now());
    reported = states;
    if (!control.balancedServices().isEmpty()) {
      var _ = control.ask(_ -> new ServiceInput.EngineHealth(states));
    }
    return states;
  }

  /** The state of each endpoint, by Docker's ID. */
  static Map<String, BackendState> states(
      ContainerTable table, Map<String, BackendState> before, Instant now) {
    Map<String, BackendState> states = new HashMap<>();
    table
        .byEndpoint()
        .forEach((endpoint, container) ->
            states.put(
                endpoint,
                isStopping(table, container, now)
                    ? BackendState.DRAINING
                    : switch (container.status()) {
                      case STOPPED, PAUSED, UNHEALTHY -> BackendState.UNHEALTHY;
                      // Live restore resets the status until the next check, although the
                      // process is the same.
                      case STARTING ->
                          container.aliases().keySet().stream()
                                  .anyMatch(own -> before.get(own) == BackendState.HEALTHY)
                              ? BackendState.HEALTHY
                              : BackendState.STARTING;
                      case READY -> BackendState.HEALTHY;
                    }));
    return states;
  }

  private static boolean isStopping(ContainerTable table, Container container, Instant now) {
    String own = container.stopSignal().toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
    return table.signals().getOrDefault(container.id(), PersistentMap.empty()).entrySet().stream()
        .filter(signal ->
            STOP_SIGNALS.contains(signal.getKey())
                || signal.getKey().equals(SIGNAL_NUMBERS.getOrDefault(own, own)))
        .map(Map.Entry::getValue)
        .anyMatch(sent -> sent.isAfter(container.started()) && sent.plus(STOPPING).isAfter(now));
  }
}
