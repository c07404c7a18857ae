package io.weft.overlay.agent;

import io.weft.gossip.core.GossipCore;
import io.weft.security.keyring.GossipKeyring;
import io.weft.security.tunnel.KeyExchange;
import java.util.List;

/** The list of a host's controllers. */
final class Controllers {
  private Controllers() {}

  /** In the order in which data flows: membership, then the registry, then the plan. */
  static List<Controller> of(
      Cluster cluster, GossipCore gossip, GossipKeyring keyring, KeyExchange exchange) {
    var nats = new Nats(cluster);
    var keys = new KeyringDesk(cluster, keyring);
    var voters = new VoterDesk(cluster);
    var tunnels = new TunnelDesk(cluster, exchange);
    var takeover = new Takeover(cluster, tunnels);
    var local = new EndpointContext(cluster);
    var endpoints = local.lifecycle();
    var departure = new Departure(cluster, endpoints);
    return List.of(
        new UpgradeController(cluster),
        new GossipDesk(cluster, keyring, gossip, nats),
        new Reception(cluster.context(), cluster.links(), cluster.mirror()),
        nats,
        tunnels,
        new MembershipController(cluster, gossip),
        new UserDesk(cluster.context(), cluster.directory()::ownLabels),
        new RegistryController(cluster),
        new Outcasts(cluster),
        keys,
        new KeyRotation(cluster, keys),
        new CaDesk(cluster),
        voters,
        new EngineKeeper(cluster, voters),
        cluster.registrar(),
        new RegistryFeed(cluster),
        new PeerBook(cluster),
        new JoinDesk(cluster, keys),
        local,
        new Holdings(cluster, endpoints),
        departure,
        new Comeback(cluster, endpoints, departure),
        new HostOrders(cluster),
        takeover,
        new OwnHost(cluster, nats, keys),
        new PlanDesk(cluster, tunnels, takeover, endpoints, nats));
  }
}
