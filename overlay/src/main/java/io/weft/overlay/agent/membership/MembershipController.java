package io.weft.overlay.agent.membership;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.core.GossipCore;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.core.GossipInput;
import io.weft.gossip.link.LinkInput;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Coalescer;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.records.EndpointReader;
import io.weft.overlay.service.HealthRecord;
import java.util.List;

/** Joins the seeds, and turns gossip events into operator events, wanted links and signals. */
public final class MembershipController implements Controller {
  private final HostContext context;
  private final ClusterContext cluster;
  private final GossipCore gossip;
  private final NameConflicts nameConflicts = new NameConflicts();
  private final Coalescer changes;

  public MembershipController(ClusterContext cluster, GossipCore gossip) {
    this.context = cluster.context();
    this.cluster = cluster;
    this.gossip = gossip;
    this.changes = new Coalescer(context);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(HostInput.Start.class, _ -> joinSeeds());
    bus.on(Signal.FromGossip.class, signal -> handle(signal.event()));
  }

  @Override
  public void start() {
    context.gossip(
        new GossipInput.PutRecord(
            Directory.PUBLIC_KEY,
            context.options.identity().certificate().getPublicKey().getEncoded()));
  }

  private void joinSeeds() {
    List<PeerAddress> seeds = context.options.whereOthersMayBe();
    if (!seeds.isEmpty()) {
      context.gossip(new GossipInput.Join(seeds));
      seeds.forEach(seed -> cluster.links().step(new LinkInput.Seed(seed)));
    }
  }

  private void handle(GossipEvent event) {
    if (event instanceof GossipEvent.OfUser
        || (event instanceof GossipEvent.RecordChanged health
            && health.key().startsWith(HealthRecord.KEY_PREFIX))) {
      return;
    }
    cluster.directory().handle(event);
    if (event instanceof GossipEvent.RecordChanged record && EndpointReader.reads(record.key())) {
      context.endpointsChanged();
      return;
    }
    MemberEvents.report(context, event);
    changes.request(false);
    Member member = event.member();
    boolean peer = !member.id().equals(context.self);
    if (peer) {
      updateLink(member, event instanceof GossipEvent.MemberForgotten);
    }
    if (!(event instanceof GossipEvent.RecordChanged)) {
      nameConflicts.changed(member, cluster.directory().hosts().size());
      if (peer) {
        context.bus.publish(new Signal.PeerChanged(member));
      }
    }
  }

  private void updateLink(Member member, boolean forgotten) {

    if (forgotten
        || member.state() == MemberState.LEFT
        || cluster.replica().view().revoked(member.id())) {
      cluster.links().step(new LinkInput.Unwant(member.id()));
      context.bus.publish(new Signal.PeerGone(member.id()));
    } else {
      cluster.topology().memberChanged(member);
    }
  }

  @Override
  public void runDue() {
    if (changes.take(cluster.directory().hosts().size())) {
      nameConflicts.report(context, gossip::members);
      context.hostsChanged();
      context.bus.publish(new Signal.MembersChanged());
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return changes.nextDeadlineNanos();
  }
}
