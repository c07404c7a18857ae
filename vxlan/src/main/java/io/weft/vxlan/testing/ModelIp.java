package io.weft.vxlan.testing;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.kernel.RoutingRule;
import io.weft.vxlan.kernel.Sysctl;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The addresses, routes, rules and sysctls of a {@link ModelKernel}. */
final class ModelIp {
  private static final String DISABLE_IPV6 = "disable_ipv6";
  private static final Set<String> ON_BY_DEFAULT = Set.of("accept_ra", "send_redirects");

  final Set<InterfaceAddress> addresses = new LinkedHashSet<>();
  final Map<Object, Route> routes = new LinkedHashMap<>();
  final Set<RoutingRule> rules = new LinkedHashSet<>();
  private final Map<Sysctl, Integer> sysctls =
      new LinkedHashMap<>(Map.of(Sysctl.neighbourThreshold(false, 3), 1024));

  int get(Sysctl sysctl) {
    return sysctls.getOrDefault(sysctl, ON_BY_DEFAULT.contains(sysctl.name()) ? 1 : 0);
  }

  void set(Sysctl sysctl, int value) {
    sysctls.put(sysctl, value);
    if (sysctl.name().equals(DISABLE_IPV6) && value != 0) {
      flush(sysctl.device(), IpPrefix::isIpv6, IpPrefix::isIpv6);
    }
  }

  void put(LinkState link, IpPrefix address) {
    requireFamily(link, address);
    addresses.add(new InterfaceAddress(link.name(), address));
  }

  void put(LinkState link, Route route) {
    requireFamily(link, route.destination());
    if (!link.up()) {
      throw new KernelException(KernelException.Kind.OTHER, link.name() + " is down");
    }
    routes.put(route.key(), route);
  }

  private void requireFamily(LinkState link, IpPrefix prefix) {
    if (prefix.isIpv6() && get(new Sysctl(true, link.name(), DISABLE_IPV6)) != 0) {
      throw new KernelException(KernelException.Kind.NOT_PERMITTED, link.name() + " has no IPv6");
    }
  }

  void down(String device) {
    flush(device, IpPrefix::isIpv6, _ -> true);
  }

  void deleted(String device) {
    flush(device, _ -> true, _ -> true);
    sysctls.keySet().removeIf(sysctl -> sysctl.device().equals(device));
  }

  private void flush(String device, Predicate<IpPrefix> address, Predicate<IpPrefix> destination) {
    addresses.removeIf(a -> a.device().equals(device) && address.test(a.prefix()));
    routes.values().removeIf(r -> r.device().equals(device) && destination.test(r.destination()));
  }
}
