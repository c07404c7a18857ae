package io.weft.hostnet.policy;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reconciles the host's tables with the desired policy, at a cost that follows the change. */
public final class HostFilter {
  private final Kernel host;
  private final Supplier<KernelSupport> support;
  private final PolicyTables tables;
  private final BridgeNetfilter bridges;
  private final DockerGateways gateways;
  private final PolicySets sets;
  private final PreviousRun previous;
  private final Elements elements;
  private final RoutedEgress routed = new RoutedEgress();
  private final PublishedSets published = new PublishedSets();
  private final SidePorts side = new SidePorts();
  private final HostRules hostRules = new HostRules();
  private final RejectedPolicies rejected = new RejectedPolicies();
  private final Zones zones;
  private final @Nullable EarlierConnections earlier;
  private final @Nullable Migration migration;
  private final DomainGrants grants;
  private volatile Runnable claimVerifier = () -> {};
  private final GrantSweeper sweeper;

  /** Whether the last pass installed its rules, so that grants can be added to them. */
  private boolean installed;

  private boolean repairedBetweenPasses;

  /** The time of the last {@link #permit}. */
  private @Nullable Long lastNanos;

  /**
   * Creates a filter for a kernel whose features never change, and for endpoints without filters of
   * their own.
   */
  public HostFilter(Kernel host, KernelSupport support) {
    this(host, () -> support, null, null);
  }

  HostFilter(
      Kernel host,
      Supplier<KernelSupport> support,
      @Nullable Migration migration,
      @Nullable EarlierConnections earlier) {
    this.earlier = earlier;
    this.host = host;
    this.support = support;
    this.migration = migration;
    Set<SetElement> found = PreviousRun.read(host.nftables());
    sets = new PolicySets(found);
    previous = sets.previous;
    elements = sets.elements;
    tables = new PolicyTables(host.nftables(), support.get());
    bridges = new BridgeNetfilter(host);
    gateways = new DockerGateways(host);
    zones = new Zones(host, support.get());
    grants =
        new DomainGrants(
            elements.contents(), found, previous.leftTables() && support.get().hostSide());
    sweeper = new GrantSweeper(host, grants, elements.contents(), this::devicesOf);
  }

  public DomainGrants grants() {
    return grants;
  }

  SidePorts side() {
    return side;
  }

  /** The host-side interfaces through which an endpoint can send. */
  private List<String> devicesOf(String endpointId) {
    return Stream.concat(routed.devicesOf(endpointId).stream(), side.of(endpointId).stream())
        .toList();
  }

  /** The names of the policies whose rules the kernel rejected. */
  Set<String> rejected() {
    Set<String> names = new HashSet<>();
    rejected.forEach((name, _) -> names.add(name));
    return names;
  }

  /** Whether the rules are installed, and stay right until the plan or the kernel changes. */
  boolean isSettled() {
    return installed && !published.isWaiting();
  }

  PolicyTables tables() {
    return tables;
  }

  void verifyClaimsWith(Runnable verifier) {
    claimVerifier = verifier;
  }

  /**
   * Opens the answers' addresses, and expires and evicts old grants. Call it every few seconds even
   * without answers. It throws if the kernel rejects the change.
   *
   * @return the answers that must be withheld, because an endpoint is full or its rules are missing
   */
  public List<DomainGrants.Answer> permit(long nowNanos, List<DomainGrants.Answer> answers) {
    lastNanos = nowNanos;
    if (!installed) {
      return answers;
    }
    boolean swept = sweeper.finish(nowNanos, false);
    List<DomainGrants.Answer> withheld = new ArrayList<>();
    for (DomainGrants.Answer answer : answers) {
      if (!sweeper.admit(nowNanos, answer)) {
        withheld.add(answer);
      }
    }
    if (grants.recordQueued() || swept || !answers.isEmpty()) {
      installed = false; // after a failure, the next pass rewrites the tables
      repairedBetweenPasses |= tables.commit(elements.contents());
      installed = true;
      grants.committed();
    }
    sweeper.start(nowNanos);
    return withheld;
  }

  /** Whether the kernel has newer policies than these, and is left alone. */
  public boolean refuses(DesiredPolicy desired) {
    return sets.refuses(desired);
  }

  /** Whether older rules remain in force after this policy was applied. */
  boolean isStale(DesiredPolicy desired) {
    return refuses(desired) || !elements.contents().of(SetNames.MIGRATING).isEmpty();
  }

  /** The rules of remote endpoints that apply to unconfirmed local ones. */
  public List<FilterPolicy> remoteChecks(int vni) {
    return elements.remotes(vni).summary().checks();
  }

  /** Passes each policy whose rules are missing from the kernel, and the reason. */
  void overLimit(DesiredPolicy desired, BiConsumer<String, String> action) {
    rejected.forEach(action);
    desired.networks().stream()
        .filter(sets::hasUnconfirmed)
        .flatMap(network -> elements.remotes(network.vni()).omitted().stream())
        .forEach(name ->
            action.accept(
                name,
                "it admits this host's new endpoints only once every peer has confirmed them, because remote endpoints have too many distinct rules"));
  }

  void setTime(long nowNanos) {
    lastNanos = nowNanos;
  }

  void retryRejected() {
    rejected.retry();
  }

  public ApplyReport apply(DesiredState state) {
    return apply(state, state.policy());
  }

  /**
   * Installs the state's policy. {@code requested} also has the rules that exceeded the budget,
   * which still restrict DNS.
   */
  ApplyReport apply(DesiredState state, DesiredPolicy requested) {
    installed = false;
    DesiredPolicy desired = state.policy();
    if (sets.refuses(desired)) {
      return failed(
          desired,
          (network, port) -> !previous.had(SetNames.ports(network.vni()), port),
          "this host's registry replica is older than its rules; wait until it reaches a voter");
    }
    try {
      boolean damaged = reconcile(state, requested) || repairedBetweenPasses;
      repairedBetweenPasses = false;
      installed = true;
      grants.committed();
      List<String> repaired =
          damaged
              ? List.of("the table " + PolicyTables.PLAIN + " was modified or deleted")
              : List.of();
      return new ApplyReport(repaired, repaired, List.of());
    } catch (LibcException | NetlinkException | KernelException e) {
      elements.dropInherited(); // they may be what the kernel rejects
      return failed(desired, (_, _) -> true, e.getMessage() + "; run 'weft doctor'");
    }
  }

  private boolean reconcile(DesiredState state, DesiredPolicy requested) {
    DesiredPolicy desired = state.policy();
    boolean settled = state.settled().byDefault();
    SetContents contents = sets.update(desired, state.settled());
    KernelSupport kernel = support.get();
    routed.update(state, host, elements);

    side.update(desired, host, elements);
    List<List<IpBlock>> clientChecks = hostRules.update(desired, host, side, elements);
    boolean guardsPublished =
        desired.anyIngress()
            || desired.networks().stream()
                .flatMap(network -> network.policies().stream())
                .anyMatch(policy -> policy.direction() == PolicyDirection.INGRESS);
    elements.replace(
        "published",
        guardsPublished
            ? published.elements(
                desired, kernel.hostSide() ? gateways.ports() : DockerGateways.Ports.NONE)
            : published.none());
    Layout layout =
        new Layout(
            kernel,
            desired.networks().stream().map(network -> layoutOf(network, state)).toList(),
            Stream.of(SetNames.PREFIXES, RoutedEgress.PREFIX, PublishedSets.PREFIX)
                .flatMap(prefix -> contents.names(prefix).stream())
                .collect(Collectors.toCollection(TreeSet::new)),
            desired.anyEgress(),
            guardsPublished,
            clientChecks,
            kernel.flowLog() && !desired.networks().isEmpty() && hasGatewayLinks(),
            desired.keepTables());
    if (migration != null && kernel.hostSide()) {
      migration.find(desired, previous, layout);
      elements.replace("migration", migration.exemptions(desired, settled));
    }
    elements.replace("docker", layout.filtersEgress() ? gateways.senders(desired) : List.of());
    if (lastNanos != null) {
      sweeper.sweepBefore(requested, lastNanos, earlier == null ? _ -> Set.of() : earlier::peersOf);
    }
    if (grants.needsClaimsVerified(requested)) {
      claimVerifier.run();
    }
    grants.update(requested, this::devicesOf);
    if (kernel.conntrack() == KernelSupport.Conntrack.BR_NETFILTER) {
      bridges.apply(layout);
    }
    if (earlier != null) {
      earlier.track(desired, layout);
    }
    boolean repaired =
        zones.switchTo(
            layout,
            elements.released(),
            () -> rejected.apply(layout, next -> tables.apply(next, contents)));
    if (earlier != null) {
      earlier.installed(desired, layout);
    }
    zones.awaitReused(desired);
    if (migration != null) {
      migration.finish(desired, settled);
    }
    return repaired;
  }

  private boolean hasGatewayLinks() {
    var links = host.snapshot().links();
    return !links.range(DeviceNames.GATEWAY, DeviceNames.GATEWAY + Character.MAX_VALUE).isEmpty();
  }

  private Layout.Network layoutOf(FilterNetwork network, DesiredState state) {
    int vni = network.vni();
    return new Layout.Network(
        vni,
        network.hasPolicies() || !previous.isolation(network).isEmpty(),
        // The zone comes before the first service, and goes after the last.
        state.servicesOf(vni).isPresent() || host.link(DeviceNames.SERVICES + vni).isPresent(),
        network.policies(),
        network.gateway(),
        network.subnets(),
        elements.remotes(vni).summary());
  }

  private static ApplyReport failed(
      DesiredPolicy desired,
      BiPredicate<FilterNetwork, FilterNetwork.Port> affected,
      String cause) {
    return new ApplyReport(
        List.of(),
        desired.networks().stream()
            .flatMap(network ->
                network.ports().values().stream().filter(port -> affected.test(network, port)))
            .map(port ->
                new ApplyFailure(port.port().deviceName(), "policy cannot be enforced: " + cause))
            .toList());
  }
}
