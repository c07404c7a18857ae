package io.weft.overlay.agent.underlay;

import io.weft.gossip.core.GossipInput;
import io.weft.gossip.link.LinkInput;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.replication.ClusterContext;

/** Contacts seeds at their new addresses. */
public final class SeedController implements Controller {

  private final ClusterContext cluster;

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
  }
}
