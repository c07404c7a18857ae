package io.weft.node.doctor;

import io.weft.hostnet.policy.BrNetfilterModule;
import io.weft.linux.ffi.KernelModules;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.node.config.Settings;
import io.weft.overlay.config.WeftConfig;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.driver.DataPlaneConfig;
import io.weft.vxlan.driver.DriverKind;
import io.weft.vxlan.driver.DriverProbe;
import io.weft.vxlan.driver.DriverUnavailableException;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.VxlanSpec;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Checks kernel support for the data plane, and existing devices. */
final class Devices {
  private static final int MTU = 1_400;

  private final WeftConfig config;
  private final InetAddress local;
  private Optional<DriverKind> kind = Optional.empty();

  Devices(WeftConfig config, InetAddress local) {
    this.config = config;
    this.local = local;
  }

  List<Check> examine(boolean agentRuns) {
    List<Check> checks = new ArrayList<>(List.of(guarded("vxlan", this::vxlan)));
    checks.add(guarded("driver", this::driver));
    checks.add(guarded("gateways", Devices::gateways));
    checks.add(services());
    checks.add(guarded("devices", () -> present(agentRuns)));
    return checks;
  }

  /** The driver that an agent would use; empty if unavailable or unknown. */
  Optional<DriverKind> kind() {
    return kind;
  }

  /** Reports a kernel error as a failed check. */
  private static Check guarded(String name, Supplier<Check> check) {
    try {
      return check.get();
    } catch (KernelException | LibcException | MissingCapabilityException e) {
      return Check.fail(
          name,
          String.valueOf(e.getMessage()),
          "allow this operation in the kernel or container configuration");
    }
  }

  /** Checks VXLAN support in a temporary namespace. */
  private Check vxlan() {
    try (NetworkNamespace scratch = NetworkNamespace.createPrivate();
        LinuxKernel kernel = LinuxKernel.open(scratch)) {
      kernel.change(
          new KernelChange.CreateVxlan(
              new VxlanSpec("probe", 1, local, config.vxlan().port(), MTU, false)));
      return Check.ok("vxlan", "the kernel supports VXLAN devices");
    } catch (KernelException e) {
      return Check.fail(
          "vxlan",
          e.kind() == KernelException.Kind.UNSUPPORTED
              ? "the kernel lacks VXLAN"
              : String.valueOf(e.getMessage()),
          KernelModules.remedy("vxlan"));
    }
  }

  private static Check gateways() {
    try (NetworkNamespace scratch = NetworkNamespace.createPrivate();
        LinuxNftables nftables = new LinuxNftables(scratch::run, false)) {
      if (nftables.supportsFib()) {
        return scratch.call(LinuxNftables::supportsSocketMatch)
            ? Check.ok("gateways", "nf_tables supports route lookups")
            : Check.warn(
                "gateways",
                "nf_tables lacks socket lookups: a service takes up to 15 s to yield its port to a program",
                KernelModules.remedy("nft_socket"));
      }
      return Check.warn(
          "gateways",
          "nf_tables lacks route lookups (fib): gateways, default routes, published ports and services fail",
          KernelModules.remedy(LinuxNftables.FIB_MODULE));
    } catch (LibcException e) {
      return Check.warn(
          "gateways", "not checked: " + e.getMessage(), "use a kernel with nf_tables");
    }
  }

  /**
   * Checks for br_netfilter without loading it, since that would affect the host's other bridges.
   */
  private static Check services() {
    if (BrNetfilterModule.isLoaded()) {
      return Check.ok("services", "br_netfilter is loaded");
    }
    return KernelModules.isUninstalled("br_netfilter")
        ? Check.warn(
            "services",
            "br_netfilter is not installed: services and Kubernetes need it",
            KernelModules.remedy("br_netfilter"))
        : Check.ok("services", "the agent tries to load br_netfilter for the first service");
  }

  private Check driver() {
    DataPlaneConfig plane = Settings.dataPlane(config, local);
    try {
      DriverProbe.Result found = DriverProbe.choose(plane);
      kind = Optional.of(found.kind());
      String crypto =
          found.kind() == DriverKind.USER ? "; AES-GCM by " + DriverProbe.crypto(plane).name() : "";
      return Check.ok("driver", found.kind().label() + ": " + found.why() + crypto);
    } catch (DriverUnavailableException e) {
      return Check.fail(
          "driver",
          String.valueOf(e.getMessage()),
          kind.isEmpty() ? "set driver: auto" : "set esp.crypto: auto");
    }
  }

  /** Warns of the devices that a stopped agent has left. A starting agent adopts them. */
  private static Check present(boolean agentRuns) {
    try (LinuxKernel kernel = LinuxKernel.open()) {
      long own =
          kernel.links().stream()
              .filter(link -> DeviceNames.vniOfVxlan(link.name()).isPresent())
              .count();
      return agentRuns || own == 0
          ? Check.ok("devices", "Weft networks: " + own)
          : Check.warn(
              "devices",
              "networks left by a stopped agent: " + own,
              "start the agent to adopt them");
    }
  }
}
