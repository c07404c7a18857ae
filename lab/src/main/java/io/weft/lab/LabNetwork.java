package io.weft.lab;

import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.TableChange;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A lab's routed underlay: the namespace "wire", with a veth to each host. Host {@code i} has
 * 10.99.0.i/32, fd99::i/128 or both, so all traffic passes the router's forward hook.
 */
public final class LabNetwork {
  /** A host's underlay interface. */
  public static final String HOST_DEVICE = "eth0";

  /** A host's number is the last part of its address. */
  public static final int MAX_HOSTS = 50;

  /** The smallest MTU that IPv6 works on (RFC 8200, section 5), and the largest of a veth. */
  public static final int MIN_MTU = 1280;

  public static final int MAX_MTU = 65_535;

  static final InetAddress ROUTER4 = literal("10.99.0.254");
  private static final InetAddress ROUTER6 = literal("fd99::fe");

  private LabNetwork() {}

  /** The IPv4 underlay address of a host. */
  public static InetAddress address(int host) {
    return literal("10.99.0." + host);
  }

  /** The address that renumbering assigns next. */
  static InetAddress nextAddress(InetAddress address) {
    byte[] octets = address.getAddress();
    octets[octets.length - 2]++;
    try {
      return InetAddress.getByAddress(octets);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("invalid address length", e);
    }
  }

  /** Gives a host another address, as a DHCP server may. */
  static void renumber(
      NetworkNamespace wire,
      NetworkNamespace hostNamespace,
      String device,
      InetAddress from,
      InetAddress to) {
    wire.run(() -> {
      try (RouteMessages messages = new RouteMessages()) {
        messages.removeOnLink(from, device);
        messages.routeOnLink(to, device);
      }
    });
    hostNamespace.run(() -> {
      try (RouteMessages messages = new RouteMessages()) {
        messages.addAddress(
            HOST_DEVICE, to); // first, because removing the last address deletes the routes
        messages.removeAddress(HOST_DEVICE, from);
      }
    });
  }

  /** The IPv6 underlay address of a host. */
  public static InetAddress address6(int host) {
    return literal("fd99::" + Integer.toHexString(host));
  }

  /** Makes a fresh namespace into the router. */
  public static void prepareWire(NetworkNamespace wire) {
    wire.run(() -> {
      sysctl("net/ipv4/ip_forward", "1");
      sysctl("net/ipv6/conf/all/forwarding", "1");
      sysctl("net/ipv6/conf/default/accept_dad", "0");
      try (RouteMessages messages = new RouteMessages()) {
        messages.setUp("lo");
      }
    });
  }

  /** Connects a fresh namespace to the router as that host, by IPv4 and IPv6. */
  public static void connect(
      NetworkNamespace wire, NetworkNamespace hostNamespace, int host, int mtu) {
    connect(wire, hostNamespace, host, mtu, Families.DUAL);
  }

  /** A host's initial underlay addresses; its agent uses the first. */
  static List<InetAddress> addresses(int host, Families families) {
    return families.of(address(host), address6(host));
  }

  static void connect(
      NetworkNamespace wire, NetworkNamespace hostNamespace, int host, int mtu, Families families) {
    connect(
        wire,
        wireDevice(host),
        families.of(ROUTER4, ROUTER6),
        hostNamespace,
        addresses(host, families),
        mtu);
  }

  /** Connects a namespace to any router, which becomes its default gateway. */
  static void connect(
      NetworkNamespace wire,
      String wireDevice,
      List<InetAddress> routers,
      NetworkNamespace hostNamespace,
      List<InetAddress> own,
      int mtu) {
    hostNamespace.run(() -> sysctl("net/ipv6/conf/default/accept_dad", "0"));
    wire.run(() -> {
      try (RouteMessages messages = new RouteMessages()) {
        messages.createVeth(wireDevice, HOST_DEVICE, hostNamespace.fd(), mtu);
        routers.forEach(router -> messages.addAddress(wireDevice, router));
        messages.setUp(wireDevice);
      }
    });
    hostNamespace.run(() -> {
      try (RouteMessages messages = new RouteMessages()) {
        messages.setUp("lo");
        own.forEach(address -> messages.addAddress(HOST_DEVICE, address));
        messages.setUp(HOST_DEVICE);
        for (InetAddress router : routers) {
          messages.routeOnLink(router, HOST_DEVICE);
          messages.routeDefault(router, HOST_DEVICE);
        }
      }
    });
    wire.run(() -> {
      try (RouteMessages messages = new RouteMessages()) {
        own.forEach(address -> messages.routeOnLink(address, wireDevice));
      }
    });
  }

  /**
   * Replaces all faults atomically. Needs nf_tables.
   *
   * @param only the protocol that cuts drop; null for all
   * @param lossPercent by host, in each direction
   */
  public static void setFaults(
      NetworkNamespace wire,
      SortedSet<Direction> cuts,
      @Nullable WireProtocol only,
      SortedMap<Integer, Double> lossPercent) {
    setFaults(wire, new RouterFaults(cuts, List.of(), lossPercent), only);
  }

  static void setFaults(NetworkNamespace wire, RouterFaults faults, @Nullable WireProtocol only) {
    wire.run(() -> {
      SortedSet<WireRules.Cut> deviceCuts = new TreeSet<>();
      for (Direction cut : faults.local()) {
        deviceCuts.add(new WireRules.Cut(device(cut.from()), device(cut.to())));
      }
      SortedMap<Integer, Integer> loss = new TreeMap<>();
      faults
          .lossPercent()
          .forEach((host, percent) ->
              loss.put(device(host), (int) Math.round(percent * WireRules.LOSS_SCALE / 100)));
      TableChange rules = WireRules.replace(deviceCuts, only, loss);
      faults.remote().forEach(cut -> WireRules.add(rules, cut, device(cut.host()), only));
      rules.commit();
    });
  }

  /** Whether these devices get copies of packets, or share the sender's pages (faster). */
  static void setCopying(NetworkNamespace wire, List<String> devices, boolean copying) {
    wire.run(() -> devices.forEach(device -> ScatterGather.set(device, !copying)));
  }

  /** Whether {@link #setFaults} failed for lack of kernel support. */
  static boolean isUnsupported(LibcException e) {
    return e.errno() == Errno.EPROTONOSUPPORT
        || e.errno() == Errno.EOPNOTSUPP
        || e.errno() == Errno.ENOENT;
  }

  private static int device(int host) {
    return RouteMessages.index(wireDevice(host));
  }

  static String wireDevice(int host) {
    return "h" + host;
  }

  /** Writes a sysctl in the calling thread's network namespace. */
  static void sysctl(String name, String value) {
    Path file = Path.of("/proc/sys").resolve(name);
    try {
      Files.writeString(file, value);
    } catch (AccessDeniedException e) {
      throw new MissingCapabilityException(
          "CAP_NET_ADMIN", "set " + file, "run it as root, or with that capability", e);
    } catch (IOException e) {
      throw new ApiException(
          ErrorKind.REFUSED, "cannot set " + file + ": is /proc/sys mounted read-only?", e);
    }
  }

  private static InetAddress literal(String address) {
    try {
      return InetAddress.getByName(address);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(address, e);
    }
  }
}
