package io.weft.vxlan.user;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Route;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The routes of the private namespace that lead a peer's frames to the TAP of its queue. */
final class PeerRoutes {
  private final NetworkNamespace inside;
  private final Steering steering;
  private final boolean ipv6;
  private final Set<Route> made = new HashSet<>();

  PeerRoutes(NetworkNamespace inside, Steering steering, InetAddress local) {
    ipv6 = local instanceof Inet6Address;
    this.inside = inside;
    this.steering = steering;
  }

  void follow(List<DesiredTunnel> tunnels) {
    Set<Route> wanted = new HashSet<>();
    for (DesiredTunnel tunnel : tunnels) {
      int queue = steering.queueOf(tunnel.peer());
      // Queue 0 has the default route, and the other address family has none.
      if (queue > 0 && (tunnel.peer() instanceof Inet6Address) == ipv6) {
        wanted.add(new Route(IpPrefix.host(tunnel.peer()), null, TapDevice.name(queue)));
      }
    }
    if (wanted.equals(made)) {
      return;
    }
    try (LinuxKernel kernel = LinuxKernel.open(inside)) {
      for (Route route : wanted) {
        if (!made.contains(route)) {
          kernel.change(new KernelChange.PutRoute(route));
          made.add(route);
        }
      }
      for (Route route : List.copyOf(made)) {
        if (!wanted.contains(route)) {
          made.remove(route);
          kernel.change(new KernelChange.RemoveRoute(route));
        }
      }
    }
  }
}
