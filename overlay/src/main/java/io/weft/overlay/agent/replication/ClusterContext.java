package io.weft.overlay.agent.replication;

import io.weft.gossip.core.GossipCore;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.agent.topology.Topology;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.machine.RegistryState;

/** The components that most controllers need to read the cluster's state and to change it. */
public record ClusterContext(
    HostContext context,
    Directory directory,
    RegistryReplica replica,
    PeerAccess access,
    Routing routing,
    Links links,
    Topology topology,
    Voters voters,
    Proposer proposer,
    LocalCa localCa) {
  public static ClusterContext of(HostContext context, GossipCore gossip)
      throws MalformedRegistryException {
    HostOptions.SavedRegistry saved = context.options.registry();
    RegistryReplica replica =
        saved == null
            ? new RegistryReplica(new RegistryState(), 0)
            : new RegistryReplica(
                RegistryState.restore(saved.state().toByteArray()), saved.index());
    Directory directory = new Directory(context.self, gossip);
    Routing routing = new Routing(context, gossip, replica, directory.grace());
    PeerAccess access = new PeerAccess(context, replica);
    Links links = new Links(context, replica, routing);
    Topology topology = new Topology(context, directory, replica, links, access);
    Voters voters = new Voters(context.self, directory, links, topology, replica, access);
    return new ClusterContext(
        context,
        directory,
        replica,
        access,
        routing,
        links,
        topology,
        voters,
        new Proposer(context, links, topology, voters, replica, access),
        new LocalCa(context, directory, replica));
  }
}
