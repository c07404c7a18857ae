package io.weft.overlay.agent.endpoints;

import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.replication.Cluster;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.HostCommands;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseCommands;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryCommand;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.vxlan.ip.IpAddress;
import io.weft.vxlan.ip.IpPrefix;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tells a registry that was recovered or restored what it may have lost: that this host is a
 * member, and which blocks its endpoints lie in. Until all hosts have had the time to do so the
 * registry gives no block that seems free to another (INV-IPAM-1). Endpoints in a block that it
 * gives to another host all the same are given up.
 */
public final class LeaseRecovery implements Controller {
  /** Asked again after this time when the registry did not take it. */
  public static final long RETRY_MILLIS = 2_000;

  /** Looked at again after this time when it did. */
  public static final long LOOK_MILLIS = 30_000;

  private final HostContext context;
  private final RegistryReplica replica;
  private final Proposer proposer;
  private final EndpointController endpoints;
  private boolean asked;
  private long lookNanos = Long.MIN_VALUE;

  /** What the registry did not give: not asked for again before the next look. */
  private final Set<String> refused = new TreeSet<>();

  /** The era in which this was last looked at. */
  private long era;

  public LeaseRecovery(Cluster cluster, EndpointController endpoints) {
    this.context = cluster.context();
    this.replica = cluster.replica();
    this.proposer = cluster.proposer();
    this.endpoints = endpoints;
  }

  @Override
  public void runDue() {
    RegistryView view = replica.view();
    if (view.era() > era) {
      era = view.era();
      lookNanos = context.now();
    }
    if (era == 0 || asked || lookNanos > context.now()) {
      return;
    }
    RegistryCommand command = missing(view);
    if (command == null) {
      lookNanos = context.inMillis(refused.isEmpty() ? LOOK_MILLIS : RETRY_MILLIS);
      refused.clear();
      return;
    }
    asked = true;
    proposer.submit(
        command,
        new Reply<CommandResult.Answer>() {
          @Override
          public void done(CommandResult.Answer answer) {
            asked = false;
            // The rest is told at once: there is no more time for it than the registry rests.
            lookNanos = context.now();
            if (command instanceof LeaseCommands.ReclaimBlocks claim) {
              List<IpPrefix> others = claim.refused(answer);
              others.forEach(block -> refused.add(key(claim.networkId(), block)));
              others.removeIf(block -> mayComeFree(claim.networkId(), block));
              giveUp(claim, others);
            }
          }

          @Override
          public void refused(Refusal refusal) {
            asked = false;
            lookNanos = context.inMillis(RETRY_MILLIS);
          }
        });
  }

  private static String key(String networkId, IpPrefix block) {
    return networkId + " " + block;
  }

  /**
   * Whether what is said to be another's may be a reserved address that it had before, and that
   * went from host to host since: it gives back what it does not have, as soon as it is in this
   * era. Until the registry has rested nobody is given such an address (INV-IPAM-1).
   */
  private boolean mayComeFree(String networkId, IpPrefix block) {
    RegistryView view = replica.view();
    return view.isYoung()
        && view.networkById(networkId).filter(n -> n.reserves(block)).isPresent()
        && view.leaseAt(networkId, block.base()).filter(l -> l.fence() < view.era()).isPresent();
  }

  /** The holder gives the same addresses to others (INV-IPAM-1). */
  private void giveUp(LeaseCommands.ReclaimBlocks claim, List<IpPrefix> lost) {
    Network network = replica.view().networkById(claim.networkId()).orElse(null);
    if (network == null || lost.isEmpty()) {
      return;
    }
    for (LocalEndpoint endpoint : endpoints.known()) {
      if (endpoint.record().networkId().equals(network.id())
          && blocks(network, endpoint.record()).stream().anyMatch(lost::contains)) {
        String why = "the recovered registry assigns its block to another host";
        endpoints.giveUp(endpoint, why);
        context.event("endpoint-given-up", endpoint.record().name(), why);
      }
    }
  }

  /** What the registry should be told next, or null. */
  private @Nullable RegistryCommand missing(RegistryView view) {
    if (view.host(context.self).isEmpty()) {
      return new HostCommands.RegisterHost(context.self, context.options.identity().name());
    }
    for (Network network : view.networks()) {
      List<IpPrefix> own =
          view.leasesOf(network.id(), context.self).stream().map(Lease::block).toList();
      TreeSet<IpPrefix> lost = new TreeSet<>();
      long fence = Long.MAX_VALUE;
      for (EndpointRecord endpoint : endpoints.inUse()) {
        if (endpoint.networkId().equals(network.id())) {
          int before = lost.size();
          blocks(network, endpoint).stream()
              .filter(b -> !own.contains(b) && !refused.contains(key(network.id(), b)))
              .forEach(lost::add);
          fence = lost.size() > before ? Math.min(fence, endpoint.fence()) : fence;
        }
      }
      if (!lost.isEmpty()) {
        return new LeaseCommands.ReclaimBlocks(
            context.self,
            network.id(),
            lost.stream().limit(RegistryLimits.MAX_RECLAIMED).toList(),
            fence);
      }
    }
    return null;
  }

  /** What the host leased to have the endpoint's addresses. */
  private static List<IpPrefix> blocks(Network network, EndpointRecord endpoint) {
    return endpoint.ips().stream()
        .map(IpAddress::of)
        .map(network::leasedWith)
        .filter(network::mayLease)
        .toList();
  }

  @Override
  public long nextDeadlineNanos() {
    return era == 0 || asked ? Long.MAX_VALUE : lookNanos;
  }
}
