package io.weft.node.underlay;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.gateway.HostIsolation;
import io.weft.vxlan.gateway.ReversePaths;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.nftables.LinuxNftables;
import io.weft.vxlan.nftables.Nftables;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Maintains the {@link HostIsolation}, and the {@link ReversePaths} that relax it. */
final class IsolationTask implements HostTask {

  /** A kernel that lacks a module runs modprobe at each attempt. */
  private static final int RETRY_RUNS = 30;

  private static final int WARNING_RUNS = 60;

  private final HostIsolation isolation;
  private final Nftables nftables = LinuxNftables.open();
  private final ReversePaths reversePaths = new ReversePaths(nftables);
  private final int floodLimit;
  private final Consumer<HostInput> inputs;
  private @Nullable Problem failure;
  private boolean installed;
  private long runs;
  private long drops;
  private long warnUntil;

  IsolationTask(int floodLimit, Consumer<HostInput> inputs) {
    this.floodLimit = floodLimit;
    this.inputs = inputs;
    isolation = new HostIsolation(nftables, floodLimit);
    reconcile(List.of());
  }

  @Override
  public List<Problem> run(Snapshot state) {
    List<Problem> problems = new ArrayList<>(installed ? routeIpv6(state) : List.of());
    problems.addAll(isolate(state));
    return problems;
  }

  private List<Problem> routeIpv6(Snapshot state) {
    List<Integer> ipv6 =
        state.networks().stream().filter(n -> n.subnet6() != null).map(Network::vni).toList();
    List<Integer> present =
        state.present().stream().map(DesiredNetwork::vni).filter(ipv6::contains).toList();
    try {
      if (state.settled() || !present.isEmpty()) {
        reversePaths.reconcile(present);
      }
      return List.of();
    } catch (LibcException | NetlinkException | UncheckedIOException e) {
      return List.of(
          Problem.warn(
              "host-check-failed",
              "firewalld may drop IPv6 between endpoints: " + e.getMessage(),
              "set IPv6_rpfilter=no in firewalld.conf"));
    }
  }

  private List<Problem> isolate(Snapshot state) {
    runs++;
    if (installed || runs % RETRY_RUNS == 0) {
      reconcile(
          state.present().stream()
              .filter(DesiredNetwork::floodAndLearn)
              .map(DesiredNetwork::vxlanName)
              .toList());
    }
    try {
      // The plan in force may not have a new gateway yet.
      List<Integer> routed =
          state.endpoints().stream()
              .map(LocalEndpoint::record)
              .filter(record -> record.gateway() != null)
              .map(EndpointRecord::vni)
              .toList();
      state.present().stream()
          .filter(network -> !routed.contains(network.vni()))
          .forEach(
              network ->
                  HostIsolation.harden(network.bridgeName(), reversePaths.serves(network.vni())));
    } catch (UncheckedIOException _) {
      // /proc/sys is read-only in a container; the tables are enough.
    }
    if (failure != null) {
      return List.of(failure);
    }
    return runs < warnUntil
        ? List.of(
            Problem.warn(
                "flood-limited",
                "an endpoint floods more than %d frames per second, and the excess is dropped"
                    .formatted(floodLimit),
                "raise floodLimit if this much broadcast or multicast is intended"))
        : List.of();
  }

  private void reconcile(List<String> learningDevices) {
    try {
      if (isolation.reconcile(learningDevices) && installed) {
        inputs.accept(
            new HostInput.Mended("the table " + HostIsolation.TABLE + " was modified or deleted"));
      }
      long total = HostIsolation.floodDrops();
      if (installed && total > drops) {
        warnUntil = runs + WARNING_RUNS;
      }
      drops = total;
      installed = true;
      failure = null;
    } catch (LibcException | NetlinkException e) {
      failure =
          Problem.warn(
              "host-not-isolated",
              "only sysctls keep overlay frames from this host, and flooding is unlimited: "
                  + e.getMessage(),
              "use a kernel with nf_tables (bridge, inet, limit)");
    }
  }
}
