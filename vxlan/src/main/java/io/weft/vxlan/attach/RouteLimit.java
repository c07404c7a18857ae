package io.weft.vxlan.attach;

import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.Route;
import java.net.InetAddress;

/** An MTU for the default route that a runtime has given an endpoint, through {@code via}. */
public record RouteLimit(String netns, MacAddress mac, InetAddress via, int mtu) {
  /** Does nothing if the interface's own MTU is low enough. */
  public void apply(Kernel host) {
    try (Kernel inside = host.enter(netns)) {
      EndpointInterface.find(inside, mac)
          .filter(link -> mtu < link.mtu())
          .ifPresent(
              link ->
                  inside.change(
                      new KernelChange.PutRoute(
                          Route.byDefault(via, link.name(), 0).withMtu(mtu))));
    }
  }
}
