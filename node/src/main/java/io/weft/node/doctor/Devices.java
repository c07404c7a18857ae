package io.weft.node.doctor;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NetworkNamespace;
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

  /** Probes in a temporary namespace. */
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
          String.valueOf(e.getMessage()),
          "modprobe vxlan, or use a kernel with VXLAN support");
    }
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

  /** A starting agent adopts leftover devices. */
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
