package io.weft.overlay.agent.underlay;

import io.weft.gossip.core.GossipInput;
import io.weft.gossip.link.LinkInput;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.TreeSet;

/**
 * Contacts seeds at their new addresses, and redials a seed whose link closed before gossip
 * introduced the peer. The link core drops a seed after one handshake and redials only members, so
 * a host behind a NAT that blocks UDP would otherwise stay isolated (INV-MEM-5).
 */
public final class SeedController implements Controller {

  private final ClusterContext cluster;
  private final TreeSet<NodeId> lost = new TreeSet<>();
  private long redialNanos = Long.MAX_VALUE;

  public SeedController(ClusterContext cluster) {
    this.cluster = cluster;
  }

  @Override
  public void subscribe(Bus bus) {

    bus.on(
        UnderlayInput.NewSeeds.class,
        seeds -> {
          cluster.context().gossip(new GossipInput.Join(seeds.addresses()));
          seeds.addresses().forEach(seed -> cluster.links().step(new LinkInput.Seed(seed)));
        });
    bus.on(Signal.LinkDown.class, down -> linkDown(down.peer()));
  }

  private void linkDown(NodeId peer) {
    if (cluster.links().seedAddress(peer).isPresent() && isUnknown(peer)) {
      lost.add(peer);
      // The longest backoff, because the seed may close every link right after the handshake.
      HostContext context = cluster.context();
      long due = context.inMillis(context.options.gossip().reconnectMaxMillis());
      redialNanos = Math.min(redialNanos, due);
    }
  }

  private boolean isUnknown(NodeId peer) {
    return cluster.directory().member(peer).isEmpty() && !cluster.replica().view().revoked(peer);
  }

  @Override
  public void runDue() {
    if (redialNanos > cluster.context().now()) {
      return;
    }
    List<NodeId> peers = List.copyOf(lost);
    lost.clear();
    redialNanos = Long.MAX_VALUE;
    for (NodeId peer : peers) {
      if (isUnknown(peer) && !cluster.links().isUp(peer)) {
        cluster.links().seedAddress(peer).map(LinkInput.Seed::new).ifPresent(cluster.links()::step);
      }
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return redialNanos;
  }
}
