package io.weft.vxlan.attach;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.Route;
import java.net.Inet6Address;
import java.net.InetAddress;

/** An MTU for the default route that a runtime has given an endpoint, through {@code via}. */
public record RouteLimit(String netns, MacAddress mac, InetAddress via, int mtu) {
  /**
   * Does nothing if the interface's own MTU is low enough, and the route leads through {@code via}.
   */
  public void apply(Kernel host) {
    try (Kernel inside = host.enter(netns)) {
      EndpointInterface.find(inside, mac)
          .filter(link -> mtu < link.mtu() || leadsElsewhere(inside, link))
          .ifPresent(link ->
              inside.change(
                  new KernelChange.PutRoute(
                      Route.byDefault(via, link.name(), 0).withMtu(mtu < link.mtu() ? mtu : 0))));
    }
  }

  /** Whether the runtime has restored a route through an address that the gateway has left. */
  private boolean leadsElsewhere(Kernel inside, LinkState link) {
    IpPrefix anywhere = Route.anywhere(via instanceof Inet6Address);
    return inside.routes(Route.MAIN_TABLE).stream()
        .anyMatch(r ->
            r.destination().equals(anywhere)
                && r.device().equals(link.name())
                && !via.equals(r.via()));
  }
}
