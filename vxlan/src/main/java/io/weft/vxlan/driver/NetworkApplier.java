package io.weft.vxlan.driver;

import io.weft.linux.nftables.LinuxNftables;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.detached.EncryptorProcess;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.VxlanFactory;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.reconcile.IncrementalReconciler;
import io.weft.vxlan.reconcile.ReconcileReport;
import io.weft.vxlan.reconcile.Reconciler;
import io.weft.vxlan.reconcile.TapLayout;
import io.weft.vxlan.scope.ScopeTable;
import io.weft.vxlan.xfrm.LinuxXfrm;
import io.weft.vxlan.xfrm.Xfrm;
import io.weft.vxlan.xfrm.XfrmReconciler;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the state common to all drivers: bridges, VXLAN devices and their entries in the
 * host's namespace.
 */
final class NetworkApplier implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NetworkApplier.class);

  /** Outer packets are never fragmented, so that a path MTU that is too low is detected. */
  static final boolean DONT_FRAGMENT = true;

  private final Kernel host;
  private final BridgeFirewall firewall = new BridgeFirewall();
  private final IncrementalReconciler reconciler;

  NetworkApplier(Kernel host, VxlanFactory factory, int vxlanPort, TapLayout taps) {
    this.host = host;
    reconciler =
        new IncrementalReconciler(new Reconciler(vxlanPort, DONT_FRAGMENT, taps), host, factory);
  }

  void resync() {
    reconciler.resync();
  }

  ApplyReport apply(DesiredState desired) {
    return reconcile(desired).and(firewall.apply(!desired.networks().isEmpty()));
  }

  /** Reconciles devices, ports and entries, but not the firewall. */
  ApplyReport reconcile(DesiredState desired) {
    ReconcileReport report = reconciler.reconcile(desired);
    if (LOG.isDebugEnabled()) {
      report.damage().forEach(found -> LOG.debug("event=kernel-drift found=\"{}\"", found));
      String cause = report.damage().isEmpty() ? "plan" : "drift";
      report
          .plan()
          .changes()
          .forEach(
              change -> LOG.debug("event=kernel-change cause={} change=\"{}\"", cause, change));
    }
    return report.toApplyReport();
  }

  /** Deletes the VXLAN devices and TAP ports of a former run, when they cannot be adopted. */
  void deleteVxlanDevices() {
    deleteVxlanDevices(host);
  }

  private static void deleteVxlanDevices(Kernel host) {
    host.links().stream()
        .filter(LinkState::isTunnelPort)
        .forEach(link -> host.change(new KernelChange.DeleteLink(link.name())));
  }

  /**
   * Stops the encryptors that a previous {@code user} driver left running, and deletes the devices
   * that lead to them.
   */
  static void endEncryptors(Kernel host) {
    for (EncryptorProcess former : EncryptorProcess.all()) {
      deleteVxlanDevices(host);
      former.end();
    }
  }

  /** The link that has this address; empty while the host is offline. */
  Optional<LinkState> underlay(InetAddress local) {
    return host.addresses().stream()
        .filter(address -> address.prefix().address().equals(local))
        .findFirst()
        .flatMap(address -> host.link(address.device()));
  }

  /**
   * Deletes the guards that a previous {@code kernel} driver left, which would block another
   * driver's devices. Call this only when no device needs their protection.
   */
  static void deleteGuards(DataPlaneConfig config) {
    cleanXfrm(config, XfrmReconciler::removeAll);
    GuardTable.remove();
    LinuxNftables.remove(ScopeTable.TABLE);
    KernelForwarding.removeAll(config);
  }

  /**
   * Deletes a previous run's keys before its devices. Otherwise the kernel would quote decrypted
   * packets for the closed port in plaintext ICMP errors (INV-SEC-1).
   */
  static void deleteKeys(DataPlaneConfig config) {
    cleanXfrm(config, XfrmReconciler::removeKeys);
  }

  private static void cleanXfrm(DataPlaneConfig config, Consumer<XfrmReconciler> removal) {
    try (Xfrm xfrm = LinuxXfrm.open()) {
      removal.accept(
          new XfrmReconciler(xfrm, config.local(), config.vxlanPort(), config.espUdpPort()));
    } catch (KernelException e) {
      // Without XFRM in the kernel there is nothing of it either.
      LOG.debug("No XFRM to clean up: {}", e.getMessage());
    }
  }

  @Override
  public void close() {
    firewall.close();
    host.close();
  }
}
