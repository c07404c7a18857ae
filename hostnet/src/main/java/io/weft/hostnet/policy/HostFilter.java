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
import io.weft.vxlan.driver.ApplyFailure;
import io.weft.vxlan.driver.ApplyReport;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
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
  private final RejectedPolicies rejected = new RejectedPolicies();
  private final Zones zones;
  private final @Nullable Migration migration;

  /** For a kernel whose features never change, and endpoints without filters of their own. */
  public HostFilter(Kernel host, KernelSupport support) {
    this(host, () -> support, null);
  }

  HostFilter(Kernel host, Supplier<KernelSupport> support, @Nullable Migration migration) {
    this.host = host;
    this.support = support;
    this.migration = migration;
    Set<SetElement> found = PreviousRun.read(host.nftables());
    sets = new PolicySets(found);
    previous = sets.previous;
    elements = sets.elements;
    tables = new PolicyTables(host.nftables(), support.get());
    bridges = new BridgeNetfilter(host);
    gateways = new DockerGateways(host, found);
    zones = new Zones(host, support.get());
  }

  /** Whether the kernel has newer policies than these, and is left alone. */
  public boolean refuses(DesiredPolicy desired) {
    return sets.refuses(desired);
  }

  /** Whether older rules still decide after these were applied. */
  boolean isStale(DesiredPolicy desired) {
    return refuses(desired) || !elements.contents().of(SetNames.MIGRATING).isEmpty();
  }

  Optional<KernelSupport.Weakness> weakness() {
    return gateways.weakness();
  }

  String portOf(String device) {
    return gateways.portOf(device);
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
        .forEach(
            name ->
                action.accept(
                    name,
                    "it admits this host's new endpoints only once every peer has confirmed them, because remote endpoints have too many distinct rules"));
  }

  void retryRejected() {
    rejected.retry();
  }

  boolean inherited() {
    return previous.leftTables() && !tables.adopted();
  }

  public ApplyReport apply(DesiredState state) {
    DesiredPolicy desired = state.policy();
    if (sets.refuses(desired)) {
      return failed(
          desired,
          (network, port) -> !previous.had(SetNames.ports(network.vni()), port),
          "this host's registry replica is older than its rules; wait until it reaches a voter");
    }
    try {
      boolean damaged = reconcile(state);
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

  private boolean reconcile(DesiredState state) {
    DesiredPolicy desired = state.policy();
    boolean settled = state.settled().byDefault();
    SetContents contents = sets.update(desired, state.settled());
    KernelSupport kernel = support.get();
    Layout layout =
        new Layout(
            kernel,
            desired.networks().stream().map(network -> layoutOf(network, state)).toList(),
            contents.names(SetNames.PREFIXES),
            desired.anyEgress(),
            kernel.flowLog() && !desired.networks().isEmpty() && hasUplinks());
    if (migration != null && kernel.hostSide()) {
      migration.find(desired, previous, layout);
      elements.replace("migration", migration.exemptions(desired, settled));
    }
    elements.replace("docker", gateways.elements(desired, layout));
    if (kernel.conntrack() == KernelSupport.Conntrack.BR_NETFILTER) {
      bridges.apply(layout);
    }
    boolean repaired =
        zones.switchTo(
            layout,
            elements.released(),
            () -> rejected.apply(layout, next -> tables.apply(next, contents)));
    zones.awaitReused(desired);
    if (migration != null) {
      migration.finish(desired, settled);
    }
    return repaired;
  }

  private boolean hasUplinks() {
    var links = host.snapshot().links();
    return links.containsKey(DockerGateways.BRIDGE)
        || !links.range(DeviceNames.GATEWAY, DeviceNames.GATEWAY + Character.MAX_VALUE).isEmpty();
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
        elements.remotes(vni).summary());
  }

  private static ApplyReport failed(
      DesiredPolicy desired,
      BiPredicate<FilterNetwork, FilterNetwork.Port> affected,
      String cause) {
    return new ApplyReport(
        List.of(),
        desired.networks().stream()
            .flatMap(
                network ->
                    network.ports().values().stream().filter(port -> affected.test(network, port)))
            .map(
                port ->
                    new ApplyFailure(
                        port.port().deviceName(), "policy cannot be enforced: " + cause))
            .toList());
  }
}
