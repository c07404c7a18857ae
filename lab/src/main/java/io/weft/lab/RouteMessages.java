package io.weft.lab;

import io.weft.linux.ffi.Sockets;
import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.kernel.VethSpec;
import java.net.InetAddress;

/** Configures a lab's underlay, in the network namespace of the thread that opened it. */
final class RouteMessages implements AutoCloseable {
  /**
   * The protocol of the lab's routes. It differs from Weft's, so that no agent treats them as its
   * own.
   */
  private static final int RTPROT_STATIC = 4;

  private final Kernel kernel = LinuxKernel.open();

  /** Creates a veth pair into another namespace; both ends are down. */
  void createVeth(String near, String far, int farNamespaceFd, int mtu) {
    kernel.change(
        new KernelChange.CreateVeth(new VethSpec(near, "", mtu, far, null, farNamespaceFd)));
  }

  void setUp(String device) {
    kernel.change(new KernelChange.SetUp(device, true));
  }

  /** Adds a /32 or /128 address. */
  void addAddress(String device, InetAddress address) {
    kernel.change(new KernelChange.PutAddress(device, IpPrefix.host(address)));
  }

  /** Removes an address. The kernel removes a family's routes with its last address. */
  void removeAddress(String device, InetAddress address) {
    kernel.change(new KernelChange.RemoveAddress(device, IpPrefix.host(address)));
  }

  void routeOnLink(InetAddress to, String device) {
    kernel.change(new KernelChange.PutRoute(asStatic(new Route(IpPrefix.host(to), null, device))));
  }

  void removeOnLink(InetAddress to, String device) {
    kernel.change(
        new KernelChange.RemoveRoute(asStatic(new Route(IpPrefix.host(to), null, device))));
  }

  void routeDefault(InetAddress gateway, String device) {
    kernel.change(new KernelChange.PutRoute(asStatic(Route.byDefault(gateway, device, 0))));
  }

  private static Route asStatic(Route route) {
    return route.in(Route.MAIN_TABLE, RTPROT_STATIC);
  }

  /** The interface index of a device in the namespace of the calling thread. */
  static int index(String device) {
    int index = Sockets.ifNameToIndex(device);
    if (index == 0) {
      throw new IllegalStateException("there is no device " + device + " in this namespace");
    }
    return index;
  }

  @Override
  public void close() {
    kernel.close();
  }
}
