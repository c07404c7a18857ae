package io.weft.vxlan.driver;

import io.weft.linux.ip.AddressOrder;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.kernel.CachedKernel;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.VxlanFactory;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.reconcile.TapLayout;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@code clear} driver: plain VXLAN, readable and forgeable by everybody on the way. */
final class ClearDataPlane implements DataPlane {
  private static final Logger LOG = LoggerFactory.getLogger(ClearDataPlane.class);

  private final DataPlaneConfig config;
  private final String why;
  private final NetworkApplier networks;
  private final ProbeNetwork probes;
  private volatile @Nullable DesiredState last;
  private volatile int mtu;

  private ClearDataPlane(DataPlaneConfig config, String why, Kernel host) {
    this.config = config;
    this.why = why;
    networks = new NetworkApplier(host, VxlanFactory.IN_PLACE, config.vxlanPort(), TapLayout.NONE);
    probes = new ProbeNetwork(config, host);
  }

  static ClearDataPlane open(DataPlaneConfig config, String why) {
    Kernel host = CachedKernel.open();
    try {
      PortCheck.vxlanPort(host, config.vxlanPort(), Setting.VXLAN_PORT);
      LOG.warn(
          "NO ENCRYPTION: this host sends overlay frames in plaintext on UDP port {}; anyone on"
              + " the underlay can read and forge them",
          config.vxlanPort());
      SocketHolder.endAll();
      NetworkApplier.endEncryptors(host);
      NetworkApplier.deleteGuards(config);
      return new ClearDataPlane(config, why, host);
    } catch (RuntimeException | Error e) {
      host.close();
      throw e;
    }
  }

  @Override
  public DriverKind kind() {
    return DriverKind.CLEAR;
  }

  @Override
  public String why() {
    return why;
  }

  @Override
  public int innerMtu(int underlayMtu) {
    return EspOverhead.innerMtu(underlayMtu, config.local(), false);
  }

  @Override
  public ApplyReport apply(DesiredState planned) {
    DesiredState desired = Setting.local(config, planned);
    last = desired;
    networks.underlay(config.local()).ifPresent(link -> mtu = innerMtu(link.mtu()));
    return networks.apply(desired).and(probes.apply(desired.tunnels()));
  }

  @Override
  public void resync() {
    networks.resync();
  }

  @Override
  public ApplyReport applyEndpoints(DesiredState planned) {
    return networks.reconcile(Setting.local(config, planned));
  }

  @Override
  public ProbeLink probeLink() {
    return probes.link();
  }

  @Override
  public List<TunnelStats> tunnels() {
    DesiredState desired = last;
    if (desired == null) {
      return List.of();
    }
    return desired.tunnels().stream()
        .map(tunnel -> tunnel.peer())
        .sorted(AddressOrder.BY_OCTETS)
        .map(peer ->
            new TunnelStats(
                peer, DriverKind.CLEAR, TunnelState.UP, mtu, 0, 0, 0, 0, 0, 0, 0, 0, null, null))
        .toList();
  }

  @Override
  public SortedMap<String, Long> drops() {
    return new TreeMap<>(); // The kernel counts them by device, not by cause.
  }

  @Override
  public void close() {
    probes.close();
    networks.close();
  }
}
