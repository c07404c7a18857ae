package io.weft.overlay.registry;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A name for an address of a network: a virtual address that is balanced over endpoints, or a
 * reserved one that one endpoint at a time can take.
 *
 * @param name unique in the cluster
 * @param network the network's name
 * @param address6 the second virtual address, on a dual-stack network
 * @param spec null unless it is load-balanced
 * @param settings what operators have set for single backends
 */
public record Service(
    String name,
    String network,
    IpAddress address,
    @Nullable IpAddress address6,
    @Nullable ServiceSpec spec,
    List<BackendSetting> settings) {

  /** A name for a reserved address. */
  public Service(String name, String network, IpAddress address) {
    this(name, network, address, null, null, List.of());
  }

  public boolean isBalanced() {
    return spec != null;
  }

  /** The spec of a service that is known to be load-balanced. */
  public ServiceSpec balancing() {
    return Objects.requireNonNull(spec);
  }

  public List<IpAddress> addresses() {
    return address6 == null ? List.of(address) : List.of(address, address6);
  }

  public BackendSetting settingOf(String endpointId) {
    for (BackendSetting setting : settings) {
      if (setting.endpointId().equals(endpointId)) {
        return setting;
      }
    }
    return new BackendSetting(endpointId, 0, false);
  }

  /** A network's virtual addresses. One in a block that is never split takes the whole block. */
  public static List<IpPrefix> virtualAddresses(Collection<Service> services, Network network) {
    return services.stream()
        .filter(service -> service.isBalanced() && service.network().equals(network.name()))
        .flatMap(service -> service.addresses().stream())
        .map(ip ->
            network.splitsBlocks(ip.isIpv6())
                ? new IpPrefix(ip, ip.bits())
                : network.leasedWith(ip))
        .distinct()
        .toList();
  }
}
