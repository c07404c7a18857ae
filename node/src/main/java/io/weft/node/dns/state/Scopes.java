package io.weft.node.dns.state;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.dns.pipeline.Scope;
import io.weft.node.dns.pipeline.Scope.EngineNames;
import io.weft.node.dns.rules.ClientRules;
import io.weft.node.dns.state.DnsState.Client;
import io.weft.node.dns.upstream.DockerUpstreams;
import io.weft.node.dns.upstream.Upstream;
import io.weft.node.dns.upstream.Verifiers;
import io.weft.overlay.dns.Attachment;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.dns.EngineSandbox;
import io.weft.overlay.dns.SharedName;
import io.weft.overlay.dns.Zone;
import io.weft.overlay.registry.Network;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the current zone. Resolvers derive their view on demand, so an update visits none of them.
 * Thread-safe.
 */
public final class Scopes {
  /** The search domain of podman's bridges. */
  public static final String PODMAN_DOMAIN = ".dns.podman";

  private static final long SERVERS_TTL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Path resolvConf;
  private volatile long serversExpireNanos = System.nanoTime();
  private volatile Zone zone = Zone.EMPTY;
  private volatile List<Network> networks = List.of();
  private volatile List<InetAddress> hostServers = List.of();
  private volatile Map<String, EngineSandbox> sandboxes = Map.of();

  /**
   * The derived scopes. The cache is cleared after each change, so that an idle resolver pins no
   * old zone.
   */
  private volatile Map<Supplier<Scope>, Scope> cache = new HashMap<>();

  // Guarded by this.
  private @Nullable List<SharedName> shared;

  public Scopes(Path resolvConf) {
    this.resolvConf = resolvConf;
  }

  public synchronized void update(DnsState state) {
    networks = state.networks();
    zone = zone.rebuild(state.networks(), state.endpoints()).with(state.preferences());
    changed();
  }

  public synchronized void describe(Map<String, EngineSandbox> next) {
    sandboxes = next;
    changed();
  }

  public void expireServers() {
    serversExpireNanos = System.nanoTime();
  }

  /**
   * Rereads the host's resolv.conf once the cached servers expire. Queries trigger this, as in
   * libc, so an idle host reads nothing.
   */
  private void refreshServers() {
    long now = System.nanoTime();
    if (now - serversExpireNanos >= 0) {
      serversExpireNanos = now + SERVERS_TTL_NANOS;
      List<InetAddress> servers = ResolvConf.nameservers(resolvConf);
      if (!servers.equals(hostServers)) {
        hostServers = servers;
        cache = new HashMap<>();
      }
    }
  }

  private void changed() {
    cache = new HashMap<>();
    shared = null;
  }

  /**
   * Supplies the resolution scope of a namespace with these endpoints. Only the event loop may call
   * the result.
   */
  public Supplier<Scope> of(List<Client> clients) {
    return cached(() -> derive(clients));
  }

  private Supplier<Scope> cached(Supplier<Scope> source) {
    return new Supplier<>() {
      @Override
      public Scope get() {
        refreshServers();
        return cache.computeIfAbsent(this, _ -> source.get());
      }
    };
  }

  /** One network's names. The upstream servers are only for the targets of its CNAME records. */
  public Supplier<Scope> authoritative(String networkId) {
    return cached(() -> withoutEngine(zone.restrictTo(Set.of(networkId)).forHost(), List.of()));
  }

  /** Also takes the place of podman's resolver, if the namespace is on one of its bridges. */
  private Scope withoutEngine(Zone visible, List<Client> clients) {
    EngineSandbox bridges = sandboxOf(clients);
    DockerUpstreams choice = new DockerUpstreams(bridges, visible, hostServers);
    boolean restricted = rulesOf(clients).limitsNames();
    List<InetAddress> own =
        bridges.servers().stream()
            .filter(
                server -> !restricted || !(choice.isForgeable(server) || visible.contains(server)))
            .toList();
    boolean internal = visible.isInternal() && choice.isInternal();
    boolean podman = !bridges.attachments().isEmpty();
    return new Scope(
        podman ? visible.replacingEngine(bridges.attachments()) : visible,
        internal
            ? null
            : (own.isEmpty() ? hostServers : own).stream().map(Upstream::fromHost).toList(),
        EngineNames.KNOWN,
        domainRules(clients, Verifiers.NONE),
        internal,
        false,
        query -> podman && query.hostName().endsWith(PODMAN_DOMAIN),
        false);
  }

  private EngineSandbox sandboxOf(List<Client> clients) {
    return sandboxes.getOrDefault(
        clients.isEmpty() ? "" : clients.getFirst().netns(), EngineSandbox.UNKNOWN);
  }

  /** The addresses of podman's resolver in a namespace, whose queries Weft answers. */
  public List<InetAddress> resolvers(List<Client> clients) {
    return sandboxOf(clients).resolvers();
  }

  private static ClientRules domainRules(List<Client> clients, Verifiers verifiers) {
    return new ClientRules(
        clients.stream().map(Client::id).toList(),
        rulesOf(clients),
        EgressRules.union(clients.stream().map(Client::audited).toList()),
        verifiers);
  }

  private Scope derive(List<Client> clients) {
    Zone visible = zone.restrictTo(networksOf(clients));
    List<Client> docker = clients.stream().filter(Client::docker).toList();
    if (docker.isEmpty()) {
      return withoutEngine(visible, clients);
    }
    boolean isolated = clients.stream().anyMatch(client -> client.egress() != null);
    EgressRules rules = rulesOf(clients);
    DockerUpstreams choice = upstreamsOf(docker.getFirst().netns(), clients);
    List<Attachment> attachments = choice.sandbox().attachments();
    EngineNames names = EngineNames.KNOWN;
    if (!visible.restrictTo(networksOf(docker)).isCoveredBy(attachments)
        || attachments.stream().map(Attachment::address).anyMatch(visible::isUnnamed)) {
      names = EngineNames.PENDING;
    } else if (attachments.stream().anyMatch(Attachment::swarm)) {
      names = EngineNames.PARTIAL;
    }
    List<Upstream> engine = List.of(Upstream.ENGINE);
    List<Upstream> servers = engine;
    if (rules.limitsNames()) {
      servers = choice.trusted();
    } else if (isolated && names != EngineNames.PENDING) {
      servers = choice.filtered(rules);
    }
    Zone complete = visible.replacingEngine(attachments);
    boolean viaEngine = engine.equals(servers);
    boolean guarded = rules.limitsNames() && !attachments.isEmpty() && !choice.sandbox().netAdmin();
    return new Scope(
        viaEngine ? visible.searchedAs(attachments) : complete,
        servers,
        names,
        domainRules(clients, choice.verifiers(rules.limitsNames())),
        choice.isInternal(),
        guarded,
        query ->
            viaEngine
                && !Zone.yieldsToUpstream(
                    query.name(), query.type(), complete.lookup(query.name(), query.type())),
        false);
  }

  public static EgressRules rulesOf(List<Client> clients) {
    return EgressRules.union(
        clients.stream()
            .flatMap(client -> Stream.ofNullable(client.egress()))
            .map(DnsState.Egress::rules)
            .toList());
  }

  /** The subnets of a namespace's Weft networks, and the containers on its other networks. */
  public List<IpPrefix> neighbours(List<Client> clients) {
    Set<String> own = networksOf(clients);
    return Stream.concat(
            networks.stream()
                .filter(network -> own.contains(network.id()))
                .flatMap(network ->
                    Stream.concat(
                        Stream.of(network.subnet()), Stream.ofNullable(network.subnet6()))),
            otherNetworks(clients)
                .flatMap(network -> network.containers().stream())
                .flatMap(container -> container.addresses().stream())
                .map(IpPrefix::host))
        .toList();
  }

  public Stream<Attachment> otherNetworks(List<Client> clients) {
    DockerUpstreams docker = upstreamsOf(clients.getFirst().netns(), clients);
    return docker.sandbox().attachments().stream()
        .filter(a -> !docker.zone().contains(a.address()));
  }

  public DockerUpstreams upstreamsOf(String netns, List<Client> clients) {
    return new DockerUpstreams(
        sandboxes.getOrDefault(netns, EngineSandbox.UNKNOWN),
        zone.restrictTo(networksOf(clients)),
        hostServers);
  }

  private static Set<String> networksOf(List<Client> clients) {
    return clients.stream().map(Client::networkId).collect(Collectors.toSet());
  }

  public synchronized List<SharedName> sharedNames() {
    if (shared == null) {
      List<SharedName> found = new ArrayList<>(zone.sharedNames());
      Set<List<String>> orders = new HashSet<>();
      for (EngineSandbox sandbox : sandboxes.values()) {
        List<Attachment> attachments = sandbox.attachments();
        if (orders.add(attachments.stream().map(Attachment::network).toList())) {
          found.addAll(zone.searchedAs(attachments).hidingNames());
        }
      }
      shared = found.stream().distinct().sorted(Comparator.comparing(SharedName::name)).toList();
    }
    return shared;
  }
}
