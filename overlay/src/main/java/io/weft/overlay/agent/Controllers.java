package io.weft.overlay.agent;

import io.weft.gossip.core.GossipCore;
import io.weft.gossip.signing.RecordSigner;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.LoadController;
import io.weft.overlay.agent.endpoints.DeclaredRouteController;
import io.weft.overlay.agent.endpoints.LeaseRecovery;
import io.weft.overlay.agent.endpoints.LocalEndpoints;
import io.weft.overlay.agent.endpoints.NetworkUseController;
import io.weft.overlay.agent.endpoints.RangeExchange;
import io.weft.overlay.agent.endpoints.TemporaryNetworkController;
import io.weft.overlay.agent.extension.ExtensionSlot;
import io.weft.overlay.agent.hosts.AdminForwarder;
import io.weft.overlay.agent.hosts.BanController;
import io.weft.overlay.agent.hosts.EvictionController;
import io.weft.overlay.agent.hosts.ExclusionController;
import io.weft.overlay.agent.hosts.HostAdminController;
import io.weft.overlay.agent.hosts.HostRecordPublisher;
import io.weft.overlay.agent.hosts.JoinController;
import io.weft.overlay.agent.hosts.LeaveController;
import io.weft.overlay.agent.hosts.RejoinController;
import io.weft.overlay.agent.hosts.RoleController;
import io.weft.overlay.agent.hosts.RotationScheduler;
import io.weft.overlay.agent.identity.AllocationGuard;
import io.weft.overlay.agent.identity.InstanceController;
import io.weft.overlay.agent.identity.RollbackDetector;
import io.weft.overlay.agent.keys.CaController;
import io.weft.overlay.agent.keys.ExpiryController;
import io.weft.overlay.agent.keys.KeyRotationController;
import io.weft.overlay.agent.keys.KeyringController;
import io.weft.overlay.agent.labels.LabelIndex;
import io.weft.overlay.agent.labels.LabelProblems;
import io.weft.overlay.agent.labels.LabelServiceController;
import io.weft.overlay.agent.links.LinkController;
import io.weft.overlay.agent.membership.GossipController;
import io.weft.overlay.agent.membership.MembershipController;
import io.weft.overlay.agent.membership.PeerStore;
import io.weft.overlay.agent.membership.UserEventController;
import io.weft.overlay.agent.names.NameController;
import io.weft.overlay.agent.paths.AliasController;
import io.weft.overlay.agent.paths.PathController;
import io.weft.overlay.agent.plan.PlanController;
import io.weft.overlay.agent.policy.OwnerConfirmations;
import io.weft.overlay.agent.policy.PolicyController;
import io.weft.overlay.agent.relay.Forwarder;
import io.weft.overlay.agent.relay.GossipAuthenticator;
import io.weft.overlay.agent.relay.GossipRouter;
import io.weft.overlay.agent.relay.ReachabilityController;
import io.weft.overlay.agent.relay.RelayDialer;
import io.weft.overlay.agent.relay.RelayDiscovery;
import io.weft.overlay.agent.relay.RelayedLinks;
import io.weft.overlay.agent.replication.CatchUpController;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.replication.RegistryController;
import io.weft.overlay.agent.replication.RegistryFeed;
import io.weft.overlay.agent.replication.ReplicationController;
import io.weft.overlay.agent.replication.UpgradeController;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.agent.scopes.AbsenceController;
import io.weft.overlay.agent.scopes.RenewalController;
import io.weft.overlay.agent.scopes.ScopeAudit;
import io.weft.overlay.agent.scopes.ScopeController;
import io.weft.overlay.agent.services.DrainController;
import io.weft.overlay.agent.services.HealthController;
import io.weft.overlay.agent.services.PublishController;
import io.weft.overlay.agent.services.ServiceController;
import io.weft.overlay.agent.tunnels.FullMeshGate;
import io.weft.overlay.agent.tunnels.OnDemandTunnels;
import io.weft.overlay.agent.tunnels.TakeoverController;
import io.weft.overlay.agent.tunnels.TunnelController;
import io.weft.overlay.agent.underlay.MtuController;
import io.weft.overlay.agent.underlay.SeedController;
import io.weft.overlay.agent.voters.EngineController;
import io.weft.overlay.agent.voters.VoterController;
import io.weft.overlay.agent.voters.VoterLinks;
import io.weft.security.keyring.GossipKeyring;
import io.weft.security.tunnel.KeyExchange;
import java.util.List;

/** The list of a host's controllers. */
final class Controllers {
  private Controllers() {}

  /** In the order in which data flows: membership, then the registry, then the plan. */
  static List<Controller> of(
      ClusterContext cluster,
      GossipCore gossip,
      GossipKeyring keyring,
      KeyExchange exchange,
      RecordSigner signer) {
    var authenticator = new GossipAuthenticator(cluster, keyring);
    var forwarder = new Forwarder(cluster, authenticator);
    var relayedLinks = new RelayedLinks(cluster, forwarder);
    var dialer = new RelayDialer(cluster, forwarder, relayedLinks);
    var router = new GossipRouter(cluster, authenticator, forwarder);
    var keys = new KeyringController(cluster, keyring);
    var voters = new VoterController(cluster);
    var tunnels = new TunnelController(cluster, exchange);
    var paths = new PathController(cluster, keyring, tunnels);
    var takeover = new TakeoverController(cluster, tunnels);
    var rpc = new RpcController(cluster.context(), cluster.topology(), cluster.access());
    var ranges = new RangeExchange(cluster, rpc);
    var mtu = new MtuController(cluster);
    var local = new LocalEndpoints(cluster, ranges, mtu);
    var endpoints = local.lifecycle();
    var exclusion = new ExclusionController(cluster);
    var departure = new LeaveController(cluster, endpoints, exclusion);
    var instances = new InstanceController(cluster, gossip, signer);
    var rollback = new RollbackDetector(cluster, instances);
    var certificates = new CaController(cluster);
    var expiry = new ExpiryController(cluster, certificates);
    var admin = new HostAdminController(cluster);
    var roles = new RoleController(cluster);
    var replication = new ReplicationController(cluster);
    var confirmations = new OwnerConfirmations(cluster, tunnels, takeover, endpoints.releases());
    var renewal = new RenewalController(cluster);
    var guard = new AllocationGuard(cluster, instances, rollback, renewal::whenValid);
    var plans =
        new PlanController(
            cluster, tunnels, takeover, endpoints, paths, confirmations, renewal::expiry);
    var drains = new DrainController(cluster, endpoints);
    var health = new HealthController(cluster, endpoints, drains);
    var labels = new LabelIndex(cluster, endpoints);
    return List.of(
        new LoadController(cluster.context()),
        cluster.context().storage,
        cluster.access(),
        new UpgradeController(cluster),
        new GossipController(cluster, authenticator, gossip, router),
        new LinkController(cluster.context(), cluster.links(), cluster.replica(), cluster.access()),
        cluster.topology(),
        forwarder,
        relayedLinks,
        dialer,
        new RelayDiscovery(cluster, forwarder),
        new ReachabilityController(cluster, dialer, router),
        mtu,
        new SeedController(cluster),
        new AliasController(cluster),
        new OnDemandTunnels(cluster, tunnels),
        tunnels,
        new ScopeController(cluster, gossip, endpoints),
        new ScopeAudit(cluster),
        new MembershipController(cluster, gossip),
        new UserEventController(
            cluster.context(), () -> gossip.declaredLabels(cluster.context().self)),
        rpc,
        new RegistryController(cluster),
        new EvictionController(cluster),
        keys,
        new KeyRotationController(cluster, keys),
        certificates,
        expiry,
        voters,
        new EngineController(cluster, voters),
        new VoterLinks(cluster),
        cluster.proposer(),
        replication,
        new RegistryFeed(cluster, replication, signer),
        new CatchUpController(cluster, replication),
        new PeerStore(cluster, gossip),
        new JoinController(cluster, keys, instances, admin),
        instances,
        rollback,
        renewal,
        new AbsenceController(cluster),
        new FullMeshGate(cluster, tunnels, guard::request),
        guard,
        local,
        ranges,
        new LeaseRecovery(cluster, endpoints, ranges),
        new TemporaryNetworkController(cluster, endpoints),
        new NetworkUseController(cluster, endpoints),
        exclusion,
        departure,
        new RejoinController(cluster, endpoints, departure),
        admin,
        roles,
        new AdminForwarder(cluster, rpc, admin, roles),
        new BanController(cluster),
        new RotationScheduler(cluster, admin, expiry),
        paths,
        takeover,
        new HostRecordPublisher(cluster, keys),
        new PolicyController(cluster),
        new PublishController(cluster, endpoints),
        new DeclaredRouteController(cluster, endpoints),
        drains,
        labels,
        new LabelServiceController(cluster, labels),
        new LabelProblems(cluster, labels),
        confirmations,
        plans,
        new NameController(cluster, endpoints, tunnels, plans),
        health,
        new ServiceController(cluster, gossip, endpoints, plans, health),
        new ExtensionSlot(new ExtensionSlot.Parts(cluster, endpoints, rpc)));
  }
}
