package io.weft.node.underlay;

import io.weft.linux.ffi.LibcException;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Stage;
import io.weft.vxlan.attach.EndpointInterface;
import io.weft.vxlan.kernel.KernelException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives running endpoints their network's MTU. It enters a namespace only after a change. */
final class EndpointTask implements HostTask {

  private static final Logger LOG = LoggerFactory.getLogger(EndpointTask.class);

  /** After this many failures an endpoint is retried only once per this many runs. */
  private static final int ATTEMPTS = 10;

  private record Target(String netns, int mtu, boolean mayRaise) {}

  private static final class Progress {
    @Nullable Target applied;
    int failures;
  }

  private Map<String, Progress> byEndpoint = Map.of();

  /** The state at the last run, if that left nothing to retry. */
  private @Nullable Snapshot finished;

  @Override
  public List<Problem> run(Snapshot state) {
    if (state.equals(finished)) {
      return List.of();
    }
    Map<Integer, Integer> mtus = new HashMap<>();
    state.present().forEach(network -> mtus.put(network.vni(), network.mtu()));
    Map<String, Progress> next = new HashMap<>();
    List<String> stale = new ArrayList<>();
    for (LocalEndpoint endpoint : state.endpoints()) {
      Integer mtu = mtus.get(endpoint.record().vni());
      if (mtu == null || endpoint.record().gateway() != null || endpoint.stage() != Stage.JOINED) {
        continue;
      }
      Progress progress =
          Objects.requireNonNullElseGet(byEndpoint.get(endpoint.record().id()), Progress::new);
      next.put(endpoint.record().id(), progress);
      Target applied = progress.applied;
      // Right after a restart, the plan may lack the peer that keeps the MTU low.
      boolean mayRaise =
          state.settled() || (applied != null && (applied.mayRaise() || applied.mtu() != mtu));
      Target target = new Target(endpoint.netns(), mtu, mayRaise);
      if (target.equals(applied) && progress.failures == 0) {
        continue;
      }
      boolean due = progress.failures < ATTEMPTS || progress.failures % ATTEMPTS == 0;
      if (due && update(endpoint, target)) {
        progress.applied = target;
        progress.failures = 0;
      } else if (++progress.failures > ATTEMPTS && (applied == null || applied.mtu() > mtu)) {
        stale.add(endpoint.record().name());
      }
    }
    byEndpoint = next;
    finished = next.values().stream().allMatch(p -> p.failures == 0) ? state : null;
    return stale.isEmpty()
        ? List.of()
        : List.of(
            Problem.warn(
                "endpoint-mtu",
                "cannot check or lower the MTU of %d endpoints, such as %s: the interface is down or its namespace path is gone"
                    .formatted(stale.size(), stale.getFirst()),
                "attach them again"));
  }

  private static boolean update(LocalEndpoint endpoint, Target target) {
    try {
      return EndpointInterface.update(
          Path.of(target.netns()), endpoint.record().mac(), target.mtu(), target.mayRaise());
    } catch (LibcException | KernelException e) {
      LOG.debug(
          "event=endpoint-update-failed endpoint={} cause=\"{}\"",
          endpoint.record().id(),
          e.getMessage());
      return false;
    }
  }

  @Override
  public boolean needsRetry() {
    return finished == null;
  }
}
