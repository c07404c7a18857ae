package io.weft.hostnet.gateway;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.kernel.Sysctl;
import io.weft.vxlan.manager.ApplyReport;
import java.util.List;
import java.util.Optional;

/** In-memory forwarding state that models a host without iptables. */
public final class ModelForwardingState implements ForwardingState {
  private Optional<List<Sysctl>> saved = Optional.empty();

  @Override
  public Optional<List<Sysctl>> load() {
    return saved;
  }

  @Override
  public void save(Optional<List<Sysctl>> owned) {
    saved = owned;
  }

  @Override
  public ApplyReport accept(boolean links, List<IpPrefix> subnets, boolean marks) {
    return ApplyReport.UNCHANGED;
  }
}
