package io.weft.node.dns;

import io.weft.collect.PersistentMap;
import io.weft.gossip.Member;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.control.ControlLoop;
import io.weft.node.dns.rules.Permits;
import io.weft.node.dns.state.Clients;
import io.weft.node.dns.state.DnsState;
import io.weft.overlay.agent.query.ClusterQueries;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.dns.CustomNames;
import io.weft.overlay.dns.Preferences;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.Service;
import io.weft.overlay.service.Backend;
import io.weft.security.identity.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Pushes changes from the control thread to the DNS service. */
public final class DnsFeed {
  static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");
  private static final int SYNC_SECONDS = 5;

  private final DnsService service;
  private final int gossipPort;
  private final InheritedNames inherited;
  private final Map<String, Integer> clientsByNetwork = new TreeMap<>();
  private PersistentMap<String, LocalEndpoint> local = PersistentMap.empty();
  private PersistentMap<String, DnsState.Client> clients = PersistentMap.empty();
  private List<Service> services = List.of();
  private Map<String, Service> servicesByName = Map.of();
  private PersistentMap<String, DnsState.Exposed> exposed = PersistentMap.empty();
  private PersistentMap<ResourceId, DnsRecordSet> records = PersistentMap.empty();
  private final Map<String, CustomNames> indexes = new TreeMap<>();
  private PolicyIndex policies = PolicyIndex.EMPTY;

  /** The clients that need a resolver or {@link EgressGaps}. */
  private int served;

  private long revision = -1;

  private DnsFeed(DnsService service, int gossipPort, InheritedNames inherited) {
    this.inherited = inherited;
    this.gossipPort = gossipPort;
    this.service = service;
  }

  /**
   * Creates a service that follows the loop, which must not have started yet.
   *
   * @param previous the previous agent's last state
   */
  public static DnsService connect(
      ControlLoop loop, int gossipPort, Permits permits, NodeId self, DnsState previous) {
    DnsService service =
        new DnsService(
            RESOLV_CONF,
            permits,
            () ->
                loop.read(_ -> true)
                    .completeOnTimeout(false, SYNC_SECONDS, TimeUnit.SECONDS)
                    .join());
    loop.afterEachStep(
        new DnsFeed(service, gossipPort, new InheritedNames(previous, self, System.nanoTime()))
            ::push);
    return service;
  }

  @SuppressWarnings("ReferenceEquality") // this runs after every step
  private void push(HostQueries core) {
    List<Service> current = core.balancedServices();
    if (!current.equals(services)) {
      servicesByName = PersistentMap.index(current, Service::name);
    }
    services = current;
    long latest = core.topologyRevision() + core.serviceRevision() + core.nameRevision();
    if (records != core.registry().dnsRecords()) {
      records = core.registry().dnsRecords();
      indexes.clear();
      revision = -1;
    }
    if (inherited.prune(core::resolvableEndpoints, core::members, System.nanoTime())
        || revision != latest
        || egressChanged(core)) {
      revision = latest;
      service.update(capture(core));
    }
  }

  private DnsState capture(HostQueries core) {
    var now = core.lifecycle().published();
    Clients factory = new Clients(core.policies());
    now.diff(
        local,
        (id, _, endpoint) -> {
          put(id, endpoint, factory);
          exposed = exposed.with(id, endpoint == null ? null : exposed(endpoint, gossipPort));
        });
    if (egressChanged(core)) {
      now.forEach((id, endpoint) -> put(id, endpoint, factory));
    }
    policies = core.policies();
    local = now;
    if (served == 0 && exposed.isEmpty()) {
      return DnsState.UNUSED;
    }
    List<Network> networks =
        clientsByNetwork.keySet().stream()
            .flatMap(id -> core.registry().networkById(id).stream())
            .toList();
    ClusterEndpoints endpoints = core.resolvableEndpoints();
    var tasks = tasks(core, networks, endpoints);
    tasks.replaceAll(inherited::addTo);
    Map<String, Set<IpPrefix>> routes = new TreeMap<>();
    for (Network network : networks) {
      if (!records.isEmpty()) {
        indexes.computeIfAbsent(network.name(), name -> CustomNames.of(core.registry(), name));
      }
      routes.put(network.name(), core.routedSubnets(network.vni()));
    }
    return new DnsState(
        clients,
        networks,
        inherited.addTo(endpoints),
        new Preferences(
            servicesByName, tasks, ownRegion(core), Map.copyOf(indexes), routes, core.self().id()),
        List.copyOf(exposed.values()));
  }

  private static Map<String, List<EndpointRecord>> tasks(
      ServiceQueries core, List<Network> networks, ClusterEndpoints resolvable) {
    Set<String> names = networks.stream().map(Network::name).collect(Collectors.toSet());
    Map<String, List<EndpointRecord>> tasks = new TreeMap<>();
    for (Service service : core.balancedServices()) {
      if (names.contains(service.network())) {
        tasks.put(
            service.name(),
            core.backends(service.name()).stream()
                .filter(b ->
                    b.state().passesChecks()
                        && resolvable.of(b.host()).containsKey(b.endpoint().id()))
                .map(Backend::endpoint)
                .toList());
      }
    }
    return tasks;
  }

  private static Set<NodeId> ownRegion(ClusterQueries core) {
    String region = core.self().labels().get(Routing.REGION_LABEL);
    return region == null
        ? Set.of()
        : core.members().stream()
            .filter(m -> region.equals(m.labels().get(Routing.REGION_LABEL)))
            .map(Member::id)
            .collect(Collectors.toUnmodifiableSet());
  }

  private boolean egressChanged(PolicyQueries core) {
    PolicyIndex current = core.policies();
    return !current.equals(policies) && (current.mentionsEgress() || policies.mentionsEgress());
  }

  private void put(String id, @Nullable LocalEndpoint endpoint, Clients factory) {
    DnsState.Client client =
        endpoint == null || endpoint.netns().isEmpty() ? null : factory.of(endpoint);
    if (!Objects.equals(client, clients.get(id))) {
      count(clients.get(id), -1);
      count(client, 1);
      clients = clients.with(id, client);
    }
  }

  private void count(DnsState.@Nullable Client client, int sign) {
    if (client != null) {
      served += client.dns() || client.egress() != null ? sign : 0;
      clientsByNetwork.merge(client.networkId(), sign, Integer::sum);
      clientsByNetwork.remove(client.networkId(), 0);
    }
  }

  private static DnsState.@Nullable Exposed exposed(LocalEndpoint endpoint, int port) {
    EndpointRecord record = endpoint.record();
    return endpoint.owner().runtime() == Owner.Kind.HOST && endpoint.options().dns()
        ? new DnsState.Exposed(
            endpoint.networkName(),
            record.networkId(),
            endpoint.ifName(),
            record.ips().getFirst(),
            port)
        : null;
  }
}
