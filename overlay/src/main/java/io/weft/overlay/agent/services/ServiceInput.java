package io.weft.overlay.agent.services;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.request.Reply;
import io.weft.overlay.service.BackendState;
import io.weft.overlay.service.Connections;
import io.weft.overlay.service.ProbeOrder;
import io.weft.vxlan.desired.ServiceTraffic;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The inputs of load balancing. */
public sealed interface ServiceInput extends HostInput {
  /** A probe has ended; the failure is null if it passed. */
  record Probed(ProbeOrder order, @Nullable String failure, Connections connections)
      implements ServiceInput {
    public Probed(ProbeOrder order, @Nullable String failure) {
      this(order, failure, Connections.NONE);
    }
  }

  /** The health of all running containers as Docker reports it, by Docker's endpoint ID. */
  record EngineHealth(Map<String, BackendState> states) implements ServiceInput {}

  /** The kernel's latest view of this host's connections. */
  record Sampled(ServiceTraffic traffic) implements ServiceInput {}

  /** Begins or ends the drains of local endpoints. */
  record SetDrained(List<String> endpointIds, boolean drained, Reply<Boolean> reply)
      implements ServiceInput {}

  /** Drains a local endpoint before it is detached. The reply is false if connections remain. */
  record Retire(String idOrName, Reply<Boolean> reply) implements ServiceInput {}
}
