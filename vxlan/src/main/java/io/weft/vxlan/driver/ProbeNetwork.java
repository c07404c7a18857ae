package io.weft.vxlan.driver;

import io.weft.linux.ip.AddressOrder;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.ProbeMacs;
import io.weft.vxlan.desired.RemoteEndpoint;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.VxlanSpec;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.reconcile.ReconcileReport;
import io.weft.vxlan.reconcile.Reconciler;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The overlay network for tunnel probes, with its own VNI and one station per host. The usual
 * reconciler creates its bridge and VXLAN device, in a private namespace without addresses. The
 * device's UDP socket is in the same namespace as those of users' networks. A probe therefore takes
 * the whole path of a user's frame, and frames received in this network reach only a packet socket.
 */
final class ProbeNetwork implements AutoCloseable {

  private final InetAddress local;
  private final MacAddress own;
  private final Kernel sockets;
  private final NetworkNamespace space;
  private final Kernel kernel;
  private final Reconciler reconciler;
  private final ProbeLink link;
  private final ProbeStations senders;
  private List<InetAddress> reached = List.of();

  /**
   * Makes the namespace; devices follow with the first tunnels.
   *
   * @param sockets the namespace in which VXLAN devices have their UDP sockets; not closed here
   */
  ProbeNetwork(DataPlaneConfig config, Kernel sockets) {
    local = config.local();
    own = ProbeMacs.of(config.advertised());
    senders = new ProbeStations(own);
    this.sockets = sockets;
    reconciler = new Reconciler(config.vxlanPort(), NetworkApplier.DONT_FRAGMENT);
    space = NetworkNamespace.createPrivate();
    @Nullable Kernel opened = null;
    try {
      opened = LinuxKernel.open(space);
      kernel = opened;
      link = ProbeLink.open(space, senders);
    } catch (RuntimeException | Error e) {
      if (opened != null) {
        opened.close();
      }
      space.close();
      throw e;
    }
  }

  ProbeLink link() {
    return link;
  }

  /** Connects the network to exactly the peers of these tunnels, and returns the failures. */
  List<ApplyFailure> apply(List<DesiredTunnel> tunnels) {
    senders.update(tunnels);
    TreeSet<InetAddress> wanted = new TreeSet<>(AddressOrder.BY_OCTETS);
    tunnels.forEach(tunnel -> wanted.add(tunnel.peer()));
    List<InetAddress> peers = List.copyOf(wanted);
    if (peers.equals(reached)) {
      return List.of(); // Nobody else can get at that namespace: it is as it was left.
    }
    try {
      ReconcileReport report = reconciler.reconcile(kernel, (k, spec) -> create(spec), of(peers));
      link.attach(peers.isEmpty() ? 0 : station());
      if (report.failures().isEmpty()) {
        reached = peers;
      }
      return report.failures().stream().map(f -> failure(f.toString())).toList();
    } catch (KernelException e) {
      return List.of(failure(String.valueOf(e.getMessage())));
    }
  }

  private static ApplyFailure failure(String text) {
    return new ApplyFailure(null, "tunnels cannot be probed: " + text);
  }

  private DesiredState of(List<InetAddress> peers) {
    if (peers.isEmpty()) {
      return DesiredState.empty(local);
    }
    List<RemoteEndpoint> stations = new ArrayList<>();
    peers.forEach(peer -> stations.add(new RemoteEndpoint(ProbeMacs.of(peer), List.of(), peer)));
    DesiredNetwork network =
        new DesiredNetwork(
            DesiredNetwork.PROBE_VNI, DesiredNetwork.MAX_MTU, List.of(), stations, List.of());
    return new DesiredState(local, List.of(network), List.of());
  }

  private void create(VxlanSpec spec) {
    sockets.createVxlan(spec);
    try {
      sockets.moveToNamespace(spec.name(), space.fd());
    } catch (KernelException e) {
      sockets.change(new KernelChange.DeleteLink(spec.name()));
      throw e;
    }
  }

  /** Gives the bridge this host's MAC in the probe network, and returns its interface index. */
  private int station() {
    String name = DeviceNames.bridge(DesiredNetwork.PROBE_VNI);
    LinkState bridge = kernel.link(name).orElse(null);
    if (bridge == null) {
      return 0;
    }
    if (!own.equals(bridge.mac())) {
      kernel.change(new KernelChange.SetMac(name, own));
    }
    return bridge.index();
  }

  /**
   * Deletes the VXLAN device explicitly, because the kernel's namespace cleanup is slow to free the
   * device and its socket.
   */
  @Override
  public void close() {
    List<ApplyFailure> _ = apply(List.of());
    link.close();
    kernel.close();
    space.close();
  }
}
