package io.weft.node.underlay;

import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.registry.Network;
import java.util.List;

/** A job that {@link HostMonitor} runs at most once a second. */
public interface HostTask {

  /**
   * The control plane's state.
   *
   * @param networks all networks of the cluster
   */
  record Snapshot(
      List<LocalEndpoint> endpoints, List<Network> networks, int linkMtu, int tunnelMtu) {}

  /** Returns what is wrong now. */
  List<Problem> run(Snapshot state);

  /** Whether to run again in a second even if nothing changes. */
  default boolean needsRetry() {
    return false;
  }
}
