package io.weft.vxlan.driver;

import io.weft.vxlan.desired.DesiredState;

/** Configuration checks and messages that the drivers share. */
final class Setting {
  static final String ESP_UDP_PORT = "ESP in UDP";
  static final String VXLAN_PORT = "VXLAN";

  private Setting() {}

  /**
   * Returns the state with this host's local address, which a NAT hides from the planner. The
   * sockets are bound to one address, so changing it requires reopening the data plane.
   */
  static DesiredState local(DataPlaneConfig config, DesiredState desired) {
    if (!desired.localVtep().equals(config.advertised())) {
      throw new IllegalArgumentException(
          "the desired state is for the underlay address "
              + desired.localVtep().getHostAddress()
              + ", but the data plane was opened on "
              + config.advertised().getHostAddress());
    }
    return new DesiredState(
        config.local(),
        desired.networks(),
        desired.tunnels(),
        desired.settled(),
        desired.policy(),
        desired.formerKeys(),
        desired.forwarding(),
        desired.services(),
        desired.published(),
        desired.expiry());
  }
}
