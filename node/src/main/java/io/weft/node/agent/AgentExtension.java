package io.weft.node.agent;

import io.weft.node.bootstrap.OnlineRecovery;
import io.weft.node.control.CoreClient;
import io.weft.node.health.HealthMonitor;
import io.weft.node.http.Router;
import io.weft.node.runtime.PodHook;
import io.weft.overlay.agent.control.HostInput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Code from another module that runs inside the agent, such as the Kubernetes mode. */
public interface AgentExtension {
  /**
   * The agent's services that an extension may use.
   *
   * @param restartAfter closes the agent, runs the repair and starts the agent again
   * @param abandon exits as after {@code weft leave}, but without telling the cluster, and sets the
   *     files aside instead of erasing them
   */
  record Agent(
      CoreClient calls,
      HealthMonitor health,
      Router router,
      Consumer<PodHook> podHook,
      Consumer<OnlineRecovery.Repair> restartAfter,
      Runnable abandon) {}

  /** Labels that the host has from its first datagram on. */
  default Map<String, String> labels() {
    return Map.of();
  }

  /** Inputs that the core must have before its first plan. Called before {@link #start}. */
  default List<HostInput> firstInputs() throws IOException {
    return List.of();
  }

  /** Called before the API socket opens. The agent closes the result when it stops. */
  AutoCloseable start(Agent agent);
}
