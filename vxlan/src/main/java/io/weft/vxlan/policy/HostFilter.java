package io.weft.vxlan.policy;

import io.weft.vxlan.conntrack.ZoneMove;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.driver.ApplyFailure;
import io.weft.vxlan.driver.ApplyReport;
import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.ip.IpPrefix;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.netlink.NetlinkException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Reconciles the host's tables with the desired policy, at a cost that follows the change. */
final class HostFilter implements AutoCloseable {

  private final Kernel host;
  private final PolicyTables tables;
  private final BridgeNetfilter bridges;
  private final DockerGateways gateways;
  private final PolicySets sets;
  private final PreviousRun previous;
  private final Elements elements;
  private final Migration migration = new Migration();
  private KernelSupport kernel;
  private Layout applied;
  private boolean started;

  HostFilter(Kernel host, KernelSupport kernel) {
    this.host = host;
    this.kernel = kernel;
    applied = new Layout(kernel, List.of(), List.of(), false);
    sets = new PolicySets(PreviousRun.read(host.nftables()));
    previous = sets.previous;
    elements = sets.elements;
    tables = new PolicyTables(host.nftables(), kernel);
    bridges = new BridgeNetfilter(host);
    gateways = new DockerGateways(host);
  }

  String portOf(String device) {
    return gateways.portOf(device);
  }

  boolean inherited() {
    return previous.leftTables();
  }

  ApplyReport apply(DesiredPolicy desired, boolean settled) {
    if (sets.refuses(desired)) {
      return failed(
          desired,
          (network, port) -> !previous.had(SetNames.ports(network.vni()), port),
          "this host's registry replica is older than its rules; wait until it reaches a voter");
    }
    try {
      boolean damaged = reconcile(desired, settled);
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

  private boolean reconcile(DesiredPolicy desired, boolean settled) {
    kernel =
        kernel.refresh(
            () -> desired.networks().stream().anyMatch(n -> bridges.hasServices(n.vni())));
    sets.update(desired, settled);
    Layout layout =
        new Layout(
            kernel,
            desired.networks().stream()
                .map(
                    n ->
                        new Layout.Network(
                            n.vni(),
                            !n.policies().isEmpty() || !previous.isolation(n).isEmpty(),
                            n.policies(),
                            n.gateway()))
                .toList(),
            elements.contents().names(SetNames.PREFIXES),
            desired.anyEgress());
    if (!started && kernel.hostSide()) {
      migration.start(desired, previous, layout.zones());
    }
    started = true;
    elements.replace("migration", migration.exemptions(desired, settled));
    elements.replace("docker", gateways.elements(desired, layout));
    if (kernel.conntrack() == KernelSupport.Conntrack.BR_NETFILTER) {
      bridges.apply(layout);
    }
    List<ZoneMove> moves = zoneMoves(layout);
    moves.forEach(ZoneMove::prepare);
    boolean repaired = tables.apply(layout, elements.contents());
    moves.forEach(ZoneMove::finish);
    Set<InetAddress> released = elements.takeReleased();
    if (kernel.hostSide() && !released.isEmpty()) {
      ConntrackEntries.delete(
          released, Stream.of(applied, layout).flatMap(l -> l.zones().values().stream()).toList());
    }
    applied = layout;
    migration.finish(desired, settled);
    return repaired;
  }

  /**
   * A network changes its zone when it gains or loses a gateway, or when another VNI displaces it.
   */
  private List<ZoneMove> zoneMoves(Layout layout) {
    Map<Integer, Integer> before = applied.zones();
    List<ZoneMove> moves = new ArrayList<>();
    layout
        .zones()
        .forEach(
            (vni, to) -> {
              int from = before.getOrDefault(vni, to);
              if (from != to && layout.stateful()) {
                // Only zone 0 is shared.
                List<IpPrefix> subnets =
                    from != 0 && to != 0
                        ? IpBlock.ANY.stream().map(IpBlock::cidr).toList()
                        : (to == 0 ? layout : applied).gatewayOf(vni);
                moves.add(new ZoneMove(host, subnets, from, to));
              }
            });
    return moves;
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

  @Override
  public void close() {
    gateways.close();
  }
}
