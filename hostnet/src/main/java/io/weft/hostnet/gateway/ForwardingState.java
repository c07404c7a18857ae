package io.weft.hostnet.gateway;

import io.weft.vxlan.kernel.Sysctl;
import io.weft.vxlan.manager.ApplyReport;
import java.util.List;
import java.util.Optional;

/** The parts of forwarding that lie outside {@code Kernel}: a state file and iptables. */
public interface ForwardingState {
  /** The uplink sysctls that Weft enabled; absent if Weft forwards nothing. */
  Optional<List<Sysctl>> load();

  void save(Optional<List<Sysctl>> owned);

  /** Lets the traffic of gateway links and of routed bridges pass a drop policy, or stops. */
  ApplyReport accept(boolean links, boolean bridges);
}
