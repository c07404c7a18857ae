package io.weft.hostnet.gateway;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.kernel.Sysctl;
import io.weft.vxlan.manager.ApplyReport;
import java.util.List;
import java.util.Optional;

/** The parts of forwarding that lie outside {@code Kernel}: a state file and iptables. */
public interface ForwardingState {
  /** The uplink sysctls that Weft enabled; absent if Weft forwards nothing. */
  Optional<List<Sysctl>> load();

  void save(Optional<List<Sysctl>> owned);

  /**
   * Adds or removes the iptables rules that exempt gateway links and routed bridges from a drop
   * policy, and those that follow the operator's no-NAT rules.
   *
   * @param subnets those of the routed bridges
   * @param marks whether some of the bridges' packets are marked as not exempt
   */
  ApplyReport accept(boolean links, List<IpPrefix> subnets, boolean marks);
}
