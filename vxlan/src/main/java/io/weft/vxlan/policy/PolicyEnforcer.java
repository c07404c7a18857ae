package io.weft.vxlan.policy;

import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.PortFilter;
import io.weft.vxlan.driver.ApplyFailure;
import io.weft.vxlan.driver.ApplyReport;
import io.weft.vxlan.filter.FilterResolver;
import io.weft.vxlan.filter.PortFilters;
import io.weft.vxlan.kernel.Kernel;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Enforces policy in the strongest way that the kernel supports. The rules stay when it is closed;
 * apply {@link DesiredPolicy#NONE} to remove them. Use it from one thread at a time, in the host's
 * network namespace.
 */
public final class PolicyEnforcer implements AutoCloseable {
  private final KernelSupport kernel;
  private final @Nullable HostFilter onHost;
  private final PortFilters inEndpoints;
  private DesiredPolicy resolved = DesiredPolicy.NONE;
  private List<PortFilter> filters = List.of();
  private volatile int unenforced;

  /** Whether the host's tables are in use. There is no way back. */
  private volatile boolean active;

  public PolicyEnforcer(Kernel host, KernelSupport kernel) {
    this.kernel = kernel;
    onHost = kernel.bridgeTables() ? new HostFilter(host, kernel) : null;
    inEndpoints = new PortFilters(host);
    active = onHost != null && onHost.inherited();
  }

  /**
   * Applies what has changed, and repairs what others have.
   *
   * @param settled whether every host has reported its endpoints since the agent started
   */
  public ApplyReport apply(DesiredPolicy desired, boolean settled) {
    boolean wasHostSide = hostSide();
    active |= !desired.rollbackPossible();
    ApplyReport report =
        onHost != null && active
            ? onHost.apply(desired, settled)
            : new ApplyReport(List.of(), List.of());
    if (!hostSide()) {
      if (!desired.equals(resolved)) {
        filters = FilterResolver.resolve(desired);
      }
      resolved = desired;
      report = report.and(inEndpoints.apply(filters, settled));
    } else if (!wasHostSide) {
      // Migration handles the planned endpoints; this is for those being attached.
      inEndpoints.forgetIf(
          id -> desired.networks().stream().noneMatch(n -> n.ports().containsKey(id)));
    }
    unenforced = (int) report.failures().stream().map(ApplyFailure::device).distinct().count();
    return report;
  }

  /**
   * Stops the process that a stopped agent left. The rules stay, but a flush can now remove them.
   */
  public static void stopHelper() {
    TableHolder.stopAll();
  }

  /**
   * Closes a new endpoint until it is planned. The host's rules do that by themselves.
   *
   * @throws IllegalStateException if it cannot be filtered
   */
  public void shut(LocalPort port, String netns) {
    if (!hostSide()) {
      inEndpoints.shut(port, netns);
    }
  }

  /** Removes what was installed in a detached endpoint's namespace. */
  public void forget(String endpointId) {
    inEndpoints.forget(endpointId);
  }

  /** The bridge port of a gateway device's endpoint, or else the device itself. Thread-safe. */
  public String portOf(String device) {
    if (DeviceNames.isGateway(device)) {
      return DeviceNames.portOfGateway(device);
    }
    return onHost == null ? device : onHost.portOf(device);
  }

  /** Whether policy is enforced on the host now. Thread-safe. */
  public boolean hostSide() {
    return active && kernel.hostSide();
  }

  /** What enforcement cannot guarantee now. Thread-safe. */
  public Optional<KernelSupport.Weakness> weakness() {
    return active
        ? kernel.weakness()
        : Optional.of(
            new KernelSupport.Weakness(
                "until feature level 2, policy is enforced inside each endpoint, without source checks or flows",
                "upgrade every host"));
  }

  /** What the kernel supported at the start. */
  public KernelSupport kernel() {
    return kernel;
  }

  /** How many endpoints' rules the last {@link #apply} could not update. Thread-safe. */
  public int unenforced() {
    return unenforced;
  }

  @Override
  public void close() {
    if (onHost != null) {
      onHost.close();
    }
  }
}
