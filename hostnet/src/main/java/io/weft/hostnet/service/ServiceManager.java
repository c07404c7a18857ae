package io.weft.hostnet.service;

import io.weft.linux.ffi.KernelModules;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.ConntrackZones;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reconciles the tables, bridges and conntrack entries of the host's services. */
public final class ServiceManager implements Manager {
  private final Kernel host;
  private final BooleanSupplier brNetfilter;
  private final Supplier<List<Listener>> listeners;
  private final ServiceBridges bridges;
  private final ServiceTables tables;
  private final Connections connections;
  private final LimitCounts counts;
  private @Nullable List<ServiceNetwork> rendered;
  private List<DesiredGateway> routers = List.of();
  private List<Listener> rivals = List.of();
  private Map<Integer, Integer> zones = Map.of();
  private Map<String, LinkState> links = Map.of();

  /** Whether reconciliation can be skipped, because nothing is planned or needs cleanup. */
  private boolean idle;

  /** Creates a manager for a host without programs. */
  public ServiceManager(Kernel host, BooleanSupplier brNetfilter) {
    this(host, brNetfilter, () -> true, List::of);
  }

  /** Creates the manager. The two flags try to load the modules br_netfilter and nft_socket. */
  public ServiceManager(
      Kernel host,
      BooleanSupplier brNetfilter,
      BooleanSupplier socketMatch,
      Supplier<List<Listener>> listeners) {
    this.listeners = listeners;
    this.host = host;
    this.brNetfilter = brNetfilter;
    bridges = new ServiceBridges(host);
    tables = new ServiceTables(host.nftables(), socketMatch);
    connections = new Connections(host);
    counts = new LimitCounts(host);
  }

  @Override
  public String name() {
    return "services";
  }

  @Override
  public boolean critical() {
    return false;
  }

  @Override
  public Degradation describe(ApplyFailure failure, String cause) {
    return incomplete(cause);
  }

  public static Degradation incomplete(String cause) {
    return Degradation.fail("services-incomplete", "services cannot be updated: " + cause);
  }

  /** Only a pass collects the results of background purges and scans. */
  @Override
  public boolean guard() {
    return connections.isPurging() || counts.isCounting();
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    List<ServiceNetwork> networks = desired.services().orElse(null);
    if (networks == null || (networks.isEmpty() && idle && depth != ReconcileDepth.RESYNC)) {
      return ApplyReport.UNCHANGED.and(connections.failures());
    }
    idle = false;
    Map<Integer, Integer> planned =
        ConntrackZones.of(desired.policy().networks().stream().map(FilterNetwork::vni).toList());
    List<DesiredGateway> routing =
        desired.networks().stream()
            .flatMap(network -> Stream.ofNullable(network.routing().gateway()))
            .filter(gateway -> !networks.isEmpty() && !gateway.routedLans().isEmpty())
            .toList();
    boolean changed =
        !routing.equals(routers) || !networks.equals(rendered) || !planned.equals(zones);
    if ((changed || depth != ReconcileDepth.CHANGES) && findRivals(networks)) {
      changed = true;
      connections.recheckUdp();
    }
    List<SetElement> open = List.of();
    if (changed) {
      zones = planned;
      routers = routing;
      tables.render(networks, routers, zones, rivals, TrafficReader.Needs.of(networks).any());
      open = counts.plan(networks, zones);
      rendered = networks;
    }
    Map<String, LinkState> now = host.snapshot().links();
    boolean dirty = changed || depth != ReconcileDepth.CHANGES || !now.equals(links);
    links = now;
    if (dirty) {
      requireBrNetfilter(networks);
      bridges.retain(networks);
      onBridges(networks, bridges::prepare);
    }
    boolean repaired = tables.apply(open);
    if (repaired) {
      connections.recheckUdp();
    }
    if (dirty || repaired) {
      onBridges(networks, bridges::announce);
      connections.update(networks, depth);
    }
    if (repaired || depth == ReconcileDepth.RESYNC) {
      counts.schedule();
    }
    idle = networks.isEmpty();
    return ApplyReport.repaired(
            repaired ? List.of("the table weft-services was modified or deleted") : List.of())
        .and(connections.failures())
        .and(counts.advance());
  }

  /** Finds the programs that listen on published ports, and returns whether they have changed. */
  private boolean findRivals(List<ServiceNetwork> networks) {
    List<Listener> published =
        Connections.frontends(networks)
            .flatMap(f -> f.hostPorts().map(port -> new Listener(f.protocol(), port)))
            .toList();
    List<Listener> before = rivals;
    rivals =
        published.isEmpty()
            ? List.of()
            : listeners.get().stream()
                .filter(l -> published.stream().anyMatch(l::overlaps))
                .toList();
    return !rivals.equals(before);
  }

  private void requireBrNetfilter(List<ServiceNetwork> networks) {
    if (!networks.isEmpty() && !brNetfilter.getAsBoolean()) {
      throw new IllegalStateException(
          "cannot load br_netfilter; " + KernelModules.remedy("br_netfilter"));
    }
  }

  /** Runs the work for each network whose bridge is up. The other bridges may appear later. */
  private void onBridges(
      List<ServiceNetwork> networks, BiConsumer<ServiceNetwork, LinkState> work) {
    for (ServiceNetwork network : networks) {
      host.link(network.bridge())
          .filter(link -> link.up() && link.kind().equals(LinkState.BRIDGE))
          .ifPresent(bridge -> work.accept(network, bridge));
    }
  }
}
