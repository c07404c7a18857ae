package io.weft.vxlan.driver;

import io.weft.vxlan.desired.DesiredState;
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
  public ApplyReport apply(DesiredState desired, Scope scope) {
    if (scope == Scope.RESYNC) {
      plane.resync();
    }
    boolean endpoints =
        scope == Scope.CHANGES && last != null && desired.differsOnlyInEndpoints(last);
    last = desired;
    return endpoints ? plane.applyEndpoints(desired) : plane.apply(desired);
  }

  /** Neither iptables-legacy nor the first packet under a new key causes a notification. */
  @Override
  public boolean guardsOthers() {
    return false;
  }

  @Override
  public boolean needsPolling() {
    return plane.needsPolling()
        || (last != null && !last.settled().byDefault())
        || LegacyFilter.IPV4.exists()
        || LegacyFilter.IPV6.exists();
  }
}
