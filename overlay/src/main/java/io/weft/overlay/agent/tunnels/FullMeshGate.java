package io.weft.overlay.agent.tunnels;

import io.weft.gossip.Member;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Holds new endpoints back while a new cluster opens the full mesh that it had deferred, so that
 * their first frames find the tunnels ready.
 */
public final class FullMeshGate implements Controller {
  /** The longest wait for the tunnels, so that an unreachable peer cannot block attaches. */
  private static final long MAX_WAIT_MILLIS = 10_000;

  private static final long POLL_MILLIS = 100;

  private final HostContext context;
  private final ClusterContext cluster;
  private final TunnelController tunnels;
  private final Consumer<Signal.MayAllocate> next;
  private final Deque<Signal.MayAllocate> waiting = new ArrayDeque<>();
  private boolean deferred;
  private long giveUpNanos = Long.MIN_VALUE;
  private long pollNanos;

  public FullMeshGate(
      ClusterContext cluster, TunnelController tunnels, Consumer<Signal.MayAllocate> next) {
    this.context = cluster.context();
    this.cluster = cluster;
    this.tunnels = tunnels;
    this.next = next;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.MayAllocate.class, this::whenReady);
    bus.on(
        Signal.TopologyChanged.class,
        _ -> {
          giveUpNanos = deferred ? context.inMillis(MAX_WAIT_MILLIS) : Long.MIN_VALUE;
          deferred = cluster.topology().defersFullMesh();
        });
  }

  /** Passes the request on, in order, once every live peer has a tunnel. */
  private void whenReady(Signal.MayAllocate request) {
    if (waiting.isEmpty() && isReady()) {
      next.accept(request);
    } else {
      waiting.addLast(request);
      pollNanos = context.now();
    }
  }

  private boolean isReady() {
    return giveUpNanos <= context.now()
        || cluster.directory().others().stream()
            .filter(Member::present)
            .allMatch(peer -> tunnels.isOpen(peer.id()));
  }

  @Override
  public void runDue() {
    if (nextDeadlineNanos() <= context.now()) {
      pollNanos = context.inMillis(POLL_MILLIS);
      while (!waiting.isEmpty() && isReady()) {
        next.accept(waiting.removeFirst());
      }
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return waiting.isEmpty() ? Long.MAX_VALUE : pollNanos;
  }
}
