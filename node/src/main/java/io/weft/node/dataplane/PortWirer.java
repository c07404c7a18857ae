package io.weft.node.dataplane;

import io.weft.overlay.endpoint.WireOrder;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.driver.ApplyReport;

/** Makes and removes the interfaces of endpoints in the kernel. */
public interface PortWirer {
  /** Makes an endpoint's pair of interfaces; throws with one clear line when it cannot. */
  void attach(WireOrder order);

  /** Removes an endpoint's interfaces, if they are there. */
  void detach(String endpointId);

  /** Has the endpoints' interfaces take what this state allows them. */
  ApplyReport filter(DesiredState desired);

  /** Reconciles default routes and exposed networks, once the bridges exist. */
  ApplyReport reconcileHostAccess();

  /** Makes the next pass read everything from the kernel again. */
  default void resync() {}
}
