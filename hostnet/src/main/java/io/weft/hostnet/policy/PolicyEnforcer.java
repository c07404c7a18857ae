package io.weft.hostnet.policy;

import io.weft.hostnet.filter.FilterResolver;
import io.weft.hostnet.filter.HostProbes;
import io.weft.hostnet.filter.PortFilters;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.TableHolder;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.LocalWorkload;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortFilter;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces policy in the strongest way that the kernel supports. The rules outlive it; apply {@link
 * DesiredState#empty} to remove them. Use it from one thread at a time, in the host's network
 * namespace.
 */
public final class PolicyEnforcer {
  private final Kernel host;
  private final Supplier<KernelSupport> probe;
  private final @Nullable HostFilter onHost;
  private final DomainGrants grants;
  private final PortFilters inEndpoints;
  private final HostProbes probes;
  private final RejectService rejects = new RejectService();
  private final RuleBudget budget = new RuleBudget();
  private DesiredPolicy resolved = DesiredPolicy.NONE;
  private List<PortFilter> filters = List.of();
  private boolean brNetfilterLoaded = BrNetfilterModule.isLoaded();
  private volatile KernelSupport kernel;
  private volatile int unenforced;
  private volatile OwnAddresses addresses = OwnAddresses.NONE;
  private volatile Runnable repairListener = () -> {};

  /** An enforcer that does not look for connections older than a network's first policy. */
  public PolicyEnforcer(Kernel host, Supplier<KernelSupport> probe) {
    this(host, probe, _ -> List.of());
  }

  public PolicyEnforcer(Kernel host, Supplier<KernelSupport> probe, OpenSockets sockets) {
    this.host = host;
    this.probe = probe;
    kernel = probe.get();
    onHost =
        kernel.bridgeTables()
            ? new HostFilter(
                host,
                this::kernel,
                new Migration(host, kernel),
                new EarlierConnections(host, sockets))
            : null;
    grants =
        onHost != null ? onHost.grants() : new DomainGrants(new SetContents(), List.of(), false);
    inEndpoints = new PortFilters(host);
    probes = new HostProbes(host.nftables());
    if (onHost != null) { // the first plan must know which inherited grants have expired
      onHost.setTime(System.nanoTime());
    }
  }

  /** Applies what has changed, and repairs drift. */
  public ApplyReport apply(DesiredState planned, ReconcileDepth depth) {
    DesiredPolicy desired = budget.fit(planned.policy());
    DesiredState state = planned.withPolicy(desired);
    if (onHost != null && depth == ReconcileDepth.RESYNC) {
      onHost.retryRejected();
    }
    boolean wasHostSide = hostSide();
    followModules(state, depth);
    rejects.update(desired, kernel, hostSide());
    ApplyReport report =
        onHost != null
            ? onHost.apply(state, planned.policy())
            : new ApplyReport(List.of(), List.of());
    if (!report.damage().isEmpty()) {
      repairListener.run();
    }
    if (onHost == null) {
      grants.update(planned.policy(), _ -> List.of());
    } else if (!onHost.tables().ownedIsInherited()) {
      holder().resume();
    }
    ApplyReport exemption = probes.apply(hostSide() ? DesiredPolicy.NONE : desired);
    if (!hostSide()) {
      if (!desired.equals(resolved)) {
        filters = FilterResolver.resolve(desired, kernel.reset());
      }
      resolved = desired;
      List<PortFilter> safe =
          exemption.complete() ? filters : filters.stream().map(PortFilter::withoutHost).toList();
      report =
          report
              .and(inEndpoints.apply(safe, state.settled().byDefault()))
              .and(unfilterable(desired));
    } else if (!wasHostSide) {
      // Migration handles the planned endpoints; this is for those being attached.
      inEndpoints.forgetIf(
          id -> desired.networks().stream().noneMatch(n -> n.ports().containsKey(id)));
    }
    addresses = OwnAddresses.of(host, sidePorts());
    unenforced = (int) report.failures().stream().map(ApplyFailure::device).distinct().count();
    return report.and(exemption);
  }

  /** Refuses the Docker containers with egress rules, which docker_gwbridge would lead around. */
  private List<ApplyFailure> unfilterable(DesiredPolicy desired) {
    return desired.networks().stream()
        .flatMap(network ->
            network.ports().values().stream()
                .filter(port ->
                    port.port().workload().kind() == LocalWorkload.Kind.DOCKER
                        && !network.selecting(port, PolicyDirection.EGRESS).isEmpty()))
        .map(port ->
            new ApplyFailure(
                port.port().deviceName(),
                "this kernel cannot filter a Docker container's outside traffic; "
                    + kernel.weakness().orElseThrow().remedy()))
        .toList();
  }

  /** The host's addresses at the last {@link #apply}. Thread-safe. */
  public OwnAddresses addresses() {
    return addresses;
  }

  /** The side ports that the host's rules cover. Thread-safe. */
  public SidePorts sidePorts() {
    return onHost != null && hostSide() ? onHost.side() : new SidePorts();
  }

  /** Whether a container has gained or lost a side port since the last {@link #apply}. */
  public boolean sidePortsChanged() {
    return onHost != null && hostSide() && onHost.side().follow(host);
  }

  /**
   * For each endpoint that lacks rules, by ID: the policies that they belong to, or {@code *} for
   * all.
   */
  public SortedMap<String, String> missingRules() {
    SortedMap<String, String> missing = new TreeMap<>();
    Set<String> rejected = onHost != null && hostSide() ? onHost.rejected() : Set.of();
    for (FilterNetwork network :
        rejected.isEmpty() ? List.<FilterNetwork>of() : budget.fitted().networks()) {
      network
          .ports()
          .forEach((id, port) ->
              network.policies().stream()
                  .filter(policy ->
                      rejected.contains(policy.name())
                          && port.identity().groups().contains(policy.group()))
                  .map(FilterPolicy::name)
                  .distinct()
                  .forEach(name -> missing.merge(id, name, (a, b) -> a + "," + b)));
    }
    budget.closed().forEach(id -> missing.put(id, "*"));
    return missing;
  }

  /** Stops responding to denied connections, which the kernel still drops. Thread-safe. */
  public void stopRejecting() {
    rejects.stop();
  }

  public DomainGrants grants() {
    return grants;
  }

  /**
   * Sets what runs just before a domain rule would cut off the {@link DomainGrants#claims} that it
   * may allow. It delays the rule, so it must return soon.
   */
  public void verifyClaimsWith(Runnable verifier) {
    if (onHost != null) {
      onHost.verifyClaimsWith(verifier);
    }
  }

  /** See {@link HostFilter#permit}. In endpoint mode, answers open nothing. */
  public List<DomainGrants.Answer> permit(long nowNanos, List<DomainGrants.Answer> answers) {
    return onHost != null && hostSide() ? onHost.permit(nowNanos, answers) : List.of();
  }

  /** The policies whose rules were left out of the state just applied, and why. */
  public SortedMap<String, String> overLimit() {
    var all = new TreeMap<>(budget.overLimit());
    if (onHost != null && hostSide()) {
      onHost.overLimit(budget.fitted(), all::putIfAbsent);
    }
    return Collections.unmodifiableSortedMap(all);
  }

  /** Whether a previous agent's rules may still decide, although this state was just applied. */
  public boolean isStale(DesiredState state) {
    return (onHost != null && hostSide())
        ? onHost.isStale(state.policy())
        : !state.settled().byDefault();
  }

  /**
   * Updates the known kernel features as modules are loaded. It probes rarely, since a kernel that
   * lacks a module runs modprobe each time.
   */
  private void followModules(DesiredState state, ReconcileDepth depth) {
    if (kernel.bridgeTables() && !kernel.hostSide()) {
      boolean loaded = BrNetfilterModule.isLoaded();
      if (loaded != brNetfilterLoaded || depth == ReconcileDepth.RESYNC) {
        brNetfilterLoaded = loaded;
        kernel = kernel.tracking(probe.get().conntrack());
      }
    }
    kernel =
        kernel.refresh(() ->
            state.policy().networks().stream()
                .anyMatch(n -> host.link(DeviceNames.SERVICES + n.vni()).isPresent()));
  }

  /** Whether to apply again although neither the plan nor a notification asks for it. */
  public boolean needsPass() {
    return onHost == null || !hostSide() || !onHost.isSettled() || holder().isLost();
  }

  /** The holder of this host's owned tables, which other managers share. */
  public TableHolder holder() {
    return onHost == null ? TableHolder.NONE : onHost.tables().holder();
  }

  /**
   * Closes a new endpoint until it is planned. The host's rules do that by themselves.
   *
   * @throws IllegalStateException if it cannot be filtered
   */
  public void shut(LocalPort port) {
    if (!hostSide()) {
      inEndpoints.shut(port);
    }
  }

  /** Removes a detached endpoint's grants, and what was installed in its namespace. */
  public void forget(String endpointId) {
    grants.forget(endpointId);
    inEndpoints.forget(endpointId);
  }

  /** Sets a listener for each repair of the tables that sample flows. Thread-safe. */
  public void onRepair(Runnable listener) {
    repairListener = listener;
  }

  /** Whether policy is enforced on the host now. Thread-safe. */
  public boolean hostSide() {
    return kernel.hostSide();
  }

  /** The current gap in enforcement, if any. Thread-safe. */
  public Optional<KernelSupport.Weakness> weakness() {
    return rejects.addTo(kernel.weakness());
  }

  /** The enforcement features that the kernel supports. */
  public KernelSupport kernel() {
    return kernel;
  }

  /** How many endpoints' rules the last {@link #apply} could not update. Thread-safe. */
  public int unenforced() {
    return unenforced;
  }
}
