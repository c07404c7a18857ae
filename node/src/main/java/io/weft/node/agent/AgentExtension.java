package io.weft.node.agent;

import io.weft.node.control.CoreClient;
import io.weft.node.health.HealthMonitor;
import io.weft.node.runtime.PodHook;
import java.util.function.Consumer;

/** Code from another module that runs inside the agent, such as the Kubernetes mode. */
public interface AgentExtension {
  /** What an extension may use. */
  record Agent(CoreClient calls, HealthMonitor health, Consumer<PodHook> podHook) {}

  /** Called before the API socket opens. The agent closes the result when it stops. */
  AutoCloseable start(Agent agent);
}
