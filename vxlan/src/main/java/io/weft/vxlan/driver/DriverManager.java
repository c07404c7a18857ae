package io.weft.vxlan.driver;

import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import org.jspecify.annotations.Nullable;

/** Manages tunnels, bridges, VXLAN devices and their entries through a driver. */
public final class DriverManager implements Manager {
  private final DataPlane plane;
  private @Nullable DesiredState last;

  public DriverManager(DataPlane plane) {
    this.plane = plane;
  }

  @Override
  public String name() {
    return "driver";
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    if (depth == ReconcileDepth.RESYNC) {
      plane.resync();
    }
    boolean endpoints =
        depth == ReconcileDepth.CHANGES && last != null && desired.differsOnlyInEndpoints(last);
    last = desired;
    return endpoints ? plane.applyEndpoints(desired) : plane.apply(desired);
  }

  @Override
  public boolean guardsOthers() {
    return false;
  }

  /**
   * Whether to poll, which is also needed just after a start: the first packet under a new key
   * causes no notification.
   */
  @Override
  public boolean needsPolling() {
    return plane.needsPolling() || (last != null && !last.settled().byDefault());
  }
}
