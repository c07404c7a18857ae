package io.weft.node.agent;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.link.PeerLink;
import io.weft.node.WeftVersion;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.HostView;
import io.weft.node.api.view.LeaseView;
import io.weft.node.api.view.MemberView;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.PeerView;
import io.weft.node.api.view.RegistryChangeView;
import io.weft.node.api.view.RegistryChangesView;
import io.weft.node.api.view.RegistryCopyView;
import io.weft.node.api.view.RegistryEntryView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.VoterPolicyView;
import io.weft.node.api.view.VoterView;
import io.weft.node.api.view.VotersView;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.HostOptions;
import io.weft.overlay.agent.RegistryNews;
import io.weft.overlay.agent.UpgradeBlockers;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.FeatureLevel;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.ip.IpAddress;
import io.weft.vxlan.ip.IpPrefix;
import java.net.InetAddress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the API shows of a host, from one look at its core: no question is answered from two states.
 */
final class AgentViews {
  private final HostOptions options;
  private final DataPlane plane;
  private final Supplier<EngineStatus> registry;

  /**
   * Views of a host.
   *
   * @param registry what the engine says now; the core hears only of its greater changes
   */
  AgentViews(HostOptions options, DataPlane plane, Supplier<EngineStatus> registry) {
    this.options = options;
    this.plane = plane;
    this.registry = registry;
  }

  static FreshnessView freshness(HostCore core) {
    OptionalLong age = core.registryAgeMillis();
    return age.isEmpty()
        ? FreshnessView.CURRENT
        : new FreshnessView(true, TimeUnit.MILLISECONDS.toSeconds(age.getAsLong()));
  }

  RegistryCopyView copy(HostOptions.SavedRegistry copy, String caFingerprint) {
    return new RegistryCopyView(
        options.identity().cluster(),
        caFingerprint,
        copy.index(),
        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
        options.identity().name(),
        Base64.getEncoder().encodeToString(copy.state().toByteArray()));
  }

  StatusView status(HostCore core) {
    FreshnessView freshness = freshness(core);
    List<Member> members = core.members();
    Member self =
        members.stream()
            .filter(m -> m.id().equals(options.identity().id()))
            .findFirst()
            .orElseThrow();
    long alive = members.stream().filter(m -> m.state() == MemberState.ALIVE).count();
    EngineStatus engine = registry.get();
    long known = members.stream().filter(m -> m.state() != MemberState.LEFT).count();
    UpgradeBlockers blockers = core.upgradeBlockers(FeatureLevel.SUPPORTED);
    return new StatusView(
        self.id().hex(),
        options.identity().name(),
        options.identity().cluster(),
        options.address().toString(),
        core.registry().created() ? "alive" : "joining",
        options.generation(),
        self.incarnation(),
        core.registryRole(),
        term(engine),
        Math.max(engine.commitIndex(), core.registryIndex()),
        (int) known,
        (int) alive,
        plane.kind().label(),
        plane.why(),
        options.innerMtu(),
        WeftVersion.current(),
        freshness.stale(),
        freshness.ageSeconds(),
        core.registry().featureLevel(),
        options.maxFeatureLevel(),
        blockers.outdated(),
        blockers.unreachable(),
        core.registryDiverged());
  }

  private static @Nullable Long term(EngineStatus engine) {
    return engine.role() == EngineStatus.Role.STOPPED ? null : engine.term();
  }

  List<MemberView> members(HostCore core) {
    return core.members().stream().map(AgentViews::view).toList();
  }

  private static MemberView view(Member m) {
    return new MemberView(
        m.id().hex(),
        m.name(),
        m.address().toString(),
        switch (m.state()) {
          case ALIVE -> "alive";
          case SUSPECT -> "suspect";
          case FAILED -> "failed";
          case LEFT -> "left";
        },
        m.incarnation(),
        m.generation(),
        m.version(),
        m.rttMillis(),
        m.labels(),
        m.degraded() ? Member.DEGRADED_CAUSE : null);
  }

  List<PeerView> peers(HostCore core) {
    Map<NodeId, Member> members = new java.util.TreeMap<>();
    core.members().forEach(m -> members.put(m.id(), m));
    List<PeerView> views = new ArrayList<>();
    for (PeerLink link : core.links()) {
      Member member = members.get(link.id());
      boolean heard =
          member != null
              && member.state() == MemberState.ALIVE
              && member.rttMillis() >= 0
              && !member.degraded();
      views.add(
          new PeerView(
              link.id().hex(),
              link.address().toString(),
              heard ? "up" : "down",
              link.up() ? "up" : "down",
              member == null ? -1 : member.rttMillis(),
              link.up() || link.backoffUntilNanos() == 0 ? null : wall(link.backoffUntilNanos()),
              link.up() || link.lastError().isEmpty() ? null : link.lastError()));
    }
    return views;
  }

  static String wall(long nanos) {
    return Instant.now().plusNanos(nanos - System.nanoTime()).toString();
  }

  VotersView voters(HostCore core) {
    EngineStatus engine = registry.get();
    List<VoterView> voters = new ArrayList<>();
    core.voterRoles()
        .forEach(
            (id, role) -> {
              EngineStatus.Voter known =
                  engine.voters().stream().filter(v -> v.id().equals(id)).findFirst().orElse(null);
              boolean linked =
                  id.equals(options.identity().id())
                      || core.links().stream().anyMatch(l -> l.id().equals(id) && l.up());
              String part = engine.leader().filter(id::equals).isPresent() ? "leader" : role;
              voters.add(
                  new VoterView(id.hex(), part, known == null ? -1 : known.matchIndex(), linked));
            });
    String leader =
        voters.stream()
            .filter(v -> v.role().equals("leader"))
            .map(VoterView::id)
            .findFirst()
            .orElse(null);
    FreshnessView freshness = freshness(core);
    return new VotersView(
        voters,
        term(engine),
        leader,
        view(core.registry().voterPolicy()),
        freshness.stale(),
        freshness.ageSeconds());
  }

  static VoterPolicyView view(VoterPolicy policy) {
    return new VoterPolicyView(
        policy.pinned().stream().map(NodeId::hex).toList(),
        policy.count() == 0 ? null : policy.count(),
        policy.replaceAfterMillis());
  }

  List<NetworkView> networks(HostCore core) {
    return core.registry().networks().stream().map(this::view).toList();
  }

  NetworkView view(Network n) {
    IpPrefix subnet6 = n.subnet6();
    IpPrefix reserved = n.reserved();
    return new NetworkView(
        n.name(),
        n.id(),
        n.vni(),
        n.subnet().toString(),
        subnet6 == null ? null : subnet6.toString(),
        Math.min(n.mtu(), options.innerMtu()),
        n.hostBlockLength(),
        reserved == null ? null : reserved.toString(),
        n.kind().text());
  }

  List<EndpointView> endpoints(HostCore core) {
    List<EndpointView> views = new ArrayList<>();
    Map<EndpointRecord, String> runtimes = new HashMap<>();
    core.localEndpoints().forEach(e -> runtimes.put(e.record(), runtime(e)));
    core.endpoints()
        .forEach(
            (host, records) ->
                records.forEach(
                    r ->
                        views.add(
                            view(
                                r,
                                core.registry()
                                    .networkById(r.networkId())
                                    .map(Network::name)
                                    .orElse(r.networkId()),
                                host,
                                runtimes.get(r)))));
    views.sort(Comparator.comparing(EndpointView::network).thenComparing(EndpointView::ip));
    return views;
  }

  private static EndpointView view(
      EndpointRecord r, String network, NodeId host, @Nullable String runtime) {
    String ip = "";
    String ip6 = null;
    for (InetAddress address : r.ips()) {
      if (address.getAddress().length == 4) {
        ip = address.getHostAddress();
      } else {
        ip6 = IpAddress.of(address).toString();
      }
    }
    return new EndpointView(
        r.id(),
        r.name(),
        network,
        ip,
        ip6,
        r.mac().toString(),
        host.hex(),
        r.labels(),
        r.aliases(),
        runtime);
  }

  EndpointView view(LocalEndpoint e) {
    return view(e.record(), e.networkName(), options.identity().id(), runtime(e));
  }

  private static String runtime(LocalEndpoint endpoint) {
    return endpoint.owner().runtime().name().toLowerCase(Locale.ROOT);
  }

  List<LeaseView> leases(HostCore core) {
    return core.registry().leases().stream()
        .map(AgentViews::view)
        .sorted(Comparator.comparing(LeaseView::network))
        .toList();
  }

  private static LeaseView view(Lease l) {
    return new LeaseView(
        l.networkName(), l.block().toString(), l.holder().hex(), l.fence(), stateOf(l));
  }

  /**
   * What came after an index.
   *
   * @param news empty when it is not known any more; then all that there is
   */
  RegistryChangesView changes(HostCore core, Optional<List<RegistryNews>> news, long afterIndex) {
    FreshnessView freshness = freshness(core);
    List<RegistryNews> told =
        news.orElseGet(
            () ->
                List.of(
                    new RegistryNews(
                        core.registryIndex(),
                        core.registry().timeMillis(),
                        true,
                        RegistryChange.all(core.registry()))));
    return new RegistryChangesView(
        told.isEmpty() ? afterIndex : told.getLast().index(),
        told.stream().map(this::view).toList(),
        freshness.stale(),
        freshness.ageSeconds());
  }

  private RegistryEntryView view(RegistryNews news) {
    return new RegistryEntryView(
        news.index(),
        Instant.ofEpochMilli(news.timeMillis()).toString(),
        news.reset(),
        news.changes().stream().map(this::view).toList());
  }

  private RegistryChangeView view(RegistryChange change) {
    String id = change.key();
    return switch (change) {
      case RegistryChange.NetworkIs c ->
          new RegistryChangeView("network", id, view(c.network()), null, null);
      case RegistryChange.NetworkGone c -> new RegistryChangeView("network", id, null, null, null);
      case RegistryChange.LeaseIs c ->
          new RegistryChangeView("lease", id, null, view(c.lease()), null);
      case RegistryChange.LeaseGone c -> new RegistryChangeView("lease", id, null, null, null);
      case RegistryChange.PolicyIs c ->
          new RegistryChangeView(
              "policy", id, null, null, null, PolicyViews.view(c.policy()), null);
      case RegistryChange.ServiceIs c ->
          new RegistryChangeView(
              "service", id, null, null, null, null, ServiceOrders.view(c.service(), null));
      case RegistryChange.ServiceGone c -> new RegistryChangeView("service", id, null, null, null);
      case RegistryChange.PolicyGone c -> new RegistryChangeView("policy", id, null, null, null);
      case RegistryChange.HostIs c ->
          new RegistryChangeView(
              "host",
              id,
              null,
              null,
              new HostView(id, c.host().name(), c.host().state().name().toLowerCase(Locale.ROOT)));
    };
  }

  private static String stateOf(Lease lease) {
    return switch (lease.state()) {
      case LEASED -> "held";
      case QUARANTINED -> "quarantined";
      case FENCED -> "fenced";
    };
  }
}
