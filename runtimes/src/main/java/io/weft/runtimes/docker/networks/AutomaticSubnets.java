package io.weft.runtimes.docker.networks;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.config.HostNetwork;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.networks.SubnetPool;
import io.weft.runtimes.docker.agent.ControlPlane;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Subnets for networks created in Docker without {@code --subnet}. Compose makes many, so they are
 * small and come from the top of the automatic range, while {@code weft network create} starts at
 * the bottom.
 *
 * <p>Docker needs the subnet before it reveals the network's name, so it only gets an offer. Hosts
 * that create one network at once usually make the same offer. If the registry decides otherwise,
 * the offer stays in the engine as a placeholder for the real subnet. Thread-safe.
 */
public final class AutomaticSubnets {

  private final ControlPlane control;
  private final Bindings bindings;
  private final SecureRandom random = new SecureRandom();
  private final Set<IpPrefix> offered = new HashSet<>();

  public AutomaticSubnets(ControlPlane control, Bindings bindings) {
    this.control = control;
    this.bindings = bindings;
  }

  public synchronized IpPrefix offer(boolean ipv6) {
    IpPrefix subnet =
        ipv6 ? IpPrefix.parseSubnet("fd00::/8").block(64, new BigInteger(56, random)) : free();
    offered.add(subnet);
    return subnet;
  }

  public synchronized void withdraw(IpPrefix subnet) {
    offered.remove(subnet);
  }

  synchronized boolean isOffer(IpPrefix subnet) {
    return offered.contains(subnet);
  }

  /**
   * Returns the given IPv4 subnet, or a free one if it was an offer that another network has taken.
   */
  synchronized IpPrefix settle(IpPrefix subnet) {
    return isOffer(subnet) && registered().stream().anyMatch(subnet::overlaps) ? free() : subnet;
  }

  private List<IpPrefix> registered() {
    return control.registry(RegistryView::networks).stream().map(Network::subnet).toList();
  }

  private IpPrefix free() {
    List<IpPrefix> existing = registered();
    List<IpPrefix> used = new ArrayList<>(existing);
    used.addAll(offered);
    bindings.all().values().forEach(binding -> used.addAll(binding.placeholders()));
    List<IpPrefix> routes = new ArrayList<>(HostNetwork.routes());
    control.hostAddresses().forEach(ip -> routes.add(IpPrefix.around(ip, ip.bits())));
    return new SubnetPool(used, control.registry(RegistryView::quarantinedSubnets), routes)
        .highest(HostNetwork.automaticRanges(routes, existing))
        .orElseThrow(() -> new ApiException(ErrorKind.REFUSED, SubnetPool.EXHAUSTED));
  }
}
