package io.weft.vxlan.user;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Route;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A TAP device (linux/if_tun.h) with the VTEP address: the private namespace's only exit. Each
 * queue has one, and the first has the default route. IFF_NOARP makes all destinations reachable
 * without neighbour discovery. It exists while its descriptor is open.
 */
final class TapDevice implements AutoCloseable {

  /** The largest TAP MTU: 65,535 minus the Ethernet header. */
  static final int MTU = 65_521;

  /** Locally administered MACs for the device and for all its peers. */
  static final long OWN_MAC = 0x0277_6566_7401L;

  static final long FAR_MAC = 0x0277_6566_7402L;

  private static final long TUNSETIFF = 0x400454caL;
  private static final int IFF_TAP = 2;
  private static final int IFF_NO_PI = 0x1000;
  private static final int IFF_VNET_HDR = 0x4000;
  private static final long TUNSETOFFLOAD = 0x400454d0L;
  private static final int IFF_TUN_EXCL = 0x8000;

  /** TUN_F_CSUM, TSO4, TSO6 and TSO_ECN. */
  private static final long TCP_OFFLOADS = 1 | 2 | 4 | 8;

  /** TUN_F_USO4 and USO6 (Linux 6.2). */
  private static final long UDP_OFFLOADS = 0x20 | 0x40;

  private static final long SIOCGIFFLAGS = 0x8913;
  private static final long SIOCSIFFLAGS = 0x8914;
  private static final int IFF_NOARP = 0x80;
  private static final int IFREQ_BYTES = 40;
  private static final int IFREQ_UNION = 16;

  private final int fd;

  private TapDevice(int fd) {
    this.fd = fd;
  }

  static String name(int queue) {
    return "weft-tap" + queue;
  }

  int fd() {
    return fd;
  }

  /**
   * Creates and configures the device in a namespace.
   *
   * @param local the VTEP address
   * @throws MissingCapabilityException without /dev/net/tun or CAP_NET_ADMIN
   */
  static TapDevice open(NetworkNamespace in, int queue, InetAddress local) {
    return in.call(() -> {
      TapDevice made = new TapDevice(create(name(queue), false));
      try {
        made.configure(queue, local);
        return made;
      } catch (RuntimeException | Error e) {
        made.close();
        throw e;
      }
    });
  }

  /** Returns the descriptor of a new TAP in the calling thread's namespace. */
  static int create(String name, boolean vnetHeader) {
    int fd;
    try {
      fd =
          Descriptors.open(
              "/dev/net/tun", Descriptors.O_RDWR | Descriptors.O_NONBLOCK | Descriptors.O_CLOEXEC);
    } catch (LibcException e) {
      throw new MissingCapabilityException(
          e.notPermitted() ? "access to /dev/net/tun" : "/dev/net/tun",
          "create the encryptor's device",
          e.notPermitted()
              ? "grant this user read and write access, usually with 'chmod 0666 /dev/net/tun'"
              : "load the module 'tun', or give the container this device",
          e);
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = request(arena, name);
      int flags = IFF_TAP | IFF_NO_PI | IFF_TUN_EXCL | (vnetHeader ? IFF_VNET_HDR : 0);
      request.set(ValueLayout.JAVA_SHORT, IFREQ_UNION, (short) flags);
      Descriptors.ioctl(fd, TUNSETIFF, request);
      return fd;
    } catch (LibcException e) {
      Descriptors.close(fd);
      if (e.notPermitted()) {
        throw new MissingCapabilityException(
            "CAP_NET_ADMIN",
            "create the encryptor's device",
            "run as root, or as an ordinary user inside 'unshare -Urnm'",
            e);
      }
      throw e;
    }
  }

  /** Enables TCP's offloads, and returns whether UDP's were wanted and are supported too. */
  static boolean enableOffloads(int fd, boolean udp) {
    // The argument is a value, not a pointer.
    Descriptors.ioctl(fd, TUNSETOFFLOAD, MemorySegment.ofAddress(TCP_OFFLOADS));
    return udp
        && Descriptors.tryIoctl(
                fd, TUNSETOFFLOAD, MemorySegment.ofAddress(TCP_OFFLOADS | UDP_OFFLOADS))
            >= 0;
  }

  private static MemorySegment request(Arena arena, String name) {
    MemorySegment request = arena.allocate(IFREQ_BYTES, 8);
    request.setString(0, name);
    return request;
  }

  private void configure(int queue, InetAddress local) {
    String name = name(queue);
    boolean ipv6 = local instanceof Inet6Address;
    if (ipv6) {
      enableIpv6();
    }
    withoutNeighbourDiscovery(name);
    InetAddress any = InetAddress.ofLiteral(ipv6 ? "::" : "0.0.0.0");
    try (LinuxKernel kernel = LinuxKernel.open()) {
      for (KernelChange change :
          List.of(
              new KernelChange.SetMac(name, new MacAddress(OWN_MAC)),
              new KernelChange.SetMtu(name, MTU),
              new KernelChange.PutAddress(name, IpPrefix.host(local)),
              new KernelChange.SetUp(name, true))) {
        kernel.change(change);
      }
      if (queue == 0) {
        kernel.change(new KernelChange.PutRoute(new Route(new IpPrefix(any, 0), null, name)));
      }
    }
  }

  private static void withoutNeighbourDiscovery(String name) {
    int socket = Sockets.socket(Sockets.AF_INET, Sockets.SOCK_DGRAM | Sockets.SOCK_CLOEXEC, 0);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = request(arena, name);
      Descriptors.ioctl(socket, SIOCGIFFLAGS, request);
      int flags = request.get(ValueLayout.JAVA_SHORT, IFREQ_UNION);
      request.set(ValueLayout.JAVA_SHORT, IFREQ_UNION, (short) (flags | IFF_NOARP));
      Descriptors.ioctl(socket, SIOCSIFFLAGS, request);
    } finally {
      Descriptors.close(socket);
    }
  }

  /** Container engines turn IPv6 off by default; this namespace needs it for an IPv6 underlay. */
  private static void enableIpv6() {
    try {
      Files.writeString(Path.of("/proc/sys/net/ipv6/conf/all/disable_ipv6"), "0");
    } catch (IOException e) {
      // Read-only in some containers. If IPv6 is off, adding the address reports it.
      return;
    }
  }

  static boolean isTemporary(long result) {
    return result == -Errno.EAGAIN || result == -Errno.EINTR;
  }

  @Override
  public void close() {
    Descriptors.close(fd);
  }
}
