package io.weft.vxlan.attach;

import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.VethSpec;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Attaches endpoints: a veth pair, one end on the host, the other in the endpoint's namespace with
 * its name, MAC and addresses. All or nothing: what fails midway is undone. The reconciler adds the
 * host end to the bridge, once the plan and its policy include it.
 *
 * <p>The host side carries the whole endpoint id as its alias, so that what is attached can be read
 * from the kernel after a crash.
 */
public final class PortWiring {
  /**
   * The largest GSO frame of an endpoint. After segmentation and encryption, it still fits one
   * system call.
   */
  private static final int GSO_BYTES = 60_000;

  private static final String ALIAS = "weft endpoint ";
  private static final String LOOPBACK = "lo";

  private final Kernel host;

  /** Creates the wiring for the host's network namespace. */
  public PortWiring(Kernel host) {
    this.host = host;
  }

  /**
   * Attaches an endpoint.
   *
   * @param netns path of the endpoint's namespace, as nsenter takes it
   * @param ifName name of the interface in it
   * @param endpointId at least 11 lower-case hexadecimal digits
   * @param mac Ethernet address of the interface
   * @param prefixes addresses of the interface
   * @param mtu octets
   * @throws WiringException with one line that says what is wrong
   */
  public void attach(
      Path netns,
      String ifName,
      String endpointId,
      MacAddress mac,
      List<IpPrefix> prefixes,
      int mtu) {
    attach(netns, ifName, endpointId, mac, prefixes, mtu, List.of(), () -> {});
  }

  /**
   * Attaches an endpoint, running a callback after its interface exists and before it can receive.
   *
   * @param routers next hops for default routes
   * @param beforeUp if it throws, the exception propagates and nothing is attached
   */
  public void attach(
      Path netns,
      String ifName,
      String endpointId,
      MacAddress mac,
      List<IpPrefix> prefixes,
      int mtu,
      List<InetAddress> routers,
      Runnable beforeUp) {
    checkName(ifName);
    String port = DeviceNames.port(endpointId);
    if (host.link(port).isPresent()) {
      throw new WiringException(
          WiringException.Kind.ALREADY_ATTACHED,
          "endpoint " + endpointId + " is already attached (device " + port + ")");
    }
    try (NetworkNamespace target = open(netns);
        Kernel inside = LinuxKernel.open(target)) {
      if (inside.link(ifName).isPresent()) {
        throw taken(netns, ifName);
      }
      host.change(
          new KernelChange.CreateVeth(
              new VethSpec(port, ALIAS + endpointId, mtu, ifName, mac, target.fd(), GSO_BYTES)));
      try {
        beforeUp.run();
        setUpInside(inside, ifName, prefixes);
        LinkState link = inside.link(ifName).orElseThrow();
        EndpointInterface.enableDiscovery(host, netns.toString(), inside, link);
        EndpointInterface.addDefaultRoutes(inside, link, routers);
        host.changeAll(
            List.of(new KernelChange.NoIpv6Autoconf(port), new KernelChange.SetUp(port, true)));
      } catch (RuntimeException e) {
        host.apply(List.of(new KernelChange.DeleteLink(port)));
        throw e;
      }
    } catch (KernelException e) {
      throw wiring("attach " + endpointId + " to " + netns, e);
    } catch (MissingCapabilityException e) {
      throw new WiringException(WiringException.Kind.NOT_PERMITTED, message(e), e);
    }
  }

  /**
   * Creates an endpoint's veth pair, down and with both ends in the host's namespace, for a runtime
   * that moves and configures the far end itself. Replaces the pair of an interrupted attempt.
   *
   * @throws WiringException with one line that says what is wrong
   */
  public void create(String ifName, String endpointId, MacAddress mac, int mtu) {
    detach(endpointId);
    String port = DeviceNames.port(endpointId);
    try {
      host.change(
          new KernelChange.CreateVeth(
              new VethSpec(
                  port, ALIAS + endpointId, mtu, ifName, mac, VethSpec.SAME_NAMESPACE, GSO_BYTES)));
    } catch (KernelException e) {
      throw wiring("create " + port, e);
    }
  }

  private static void setUpInside(Kernel inside, String ifName, List<IpPrefix> prefixes) {
    List<KernelChange> changes = new ArrayList<>();
    changes.add(new KernelChange.SetUp(LOOPBACK, true));
    changes.add(new KernelChange.NoIpv6Autoconf(ifName));
    prefixes.forEach(prefix -> changes.add(new KernelChange.PutAddress(ifName, prefix)));
    changes.add(new KernelChange.SetUp(ifName, true));
    inside.changeAll(changes);
  }

  /**
   * Detaches an endpoint, if it is attached.
   *
   * @return whether it was attached
   * @throws WiringException with one line that says what is wrong
   */
  public boolean detach(String endpointId) {
    String port = DeviceNames.port(endpointId);
    try {
      boolean there = host.link(port).map(link -> link.kind().equals(LinkState.VETH)).orElse(false);
      if (there) {
        host.change(new KernelChange.DeleteLink(port));
      }
      return there;
    } catch (KernelException e) {
      throw wiring("detach " + endpointId, e);
    }
  }

  /** The IDs of the endpoints whose devices exist, in order. */
  public List<String> attached() {
    TreeSet<String> ids = new TreeSet<>();
    for (LinkState link : host.links()) {
      if (DeviceNames.isPort(link.name())
          && link.kind().equals(LinkState.VETH)
          && link.alias().startsWith(ALIAS)) {
        ids.add(link.alias().substring(ALIAS.length()));
      }
    }
    return List.copyOf(ids);
  }

  private static NetworkNamespace open(Path netns) {
    NetworkNamespace namespace;
    try {
      namespace = NetworkNamespace.open(netns);
    } catch (LibcException e) {
      if (e.notPermitted()) {
        throw new WiringException(
            WiringException.Kind.NOT_PERMITTED,
            "cannot open network namespace " + netns + ": " + message(e),
            e);
      }
      throw noNamespace(netns, e);
    }
    try {
      return namespace.visit(() -> namespace);
    } catch (LibcException e) {
      namespace.close();
      if (e.errno() == Errno.EINVAL) { // a file, but of another kind
        throw noNamespace(netns, e);
      }
      throw new WiringException(WiringException.Kind.FAILED, message(e), e);
    } catch (MissingCapabilityException e) {
      namespace.close();
      throw e;
    }
  }

  private static WiringException noNamespace(Path netns, LibcException cause) {
    return new WiringException(
        WiringException.Kind.NO_SUCH_NAMESPACE,
        netns + " is not a network namespace: use a path like /run/netns/NAME or /proc/PID/ns/net",
        cause);
  }

  private static void checkName(String ifName) {
    if (!DeviceNames.isInterfaceName(ifName)) {
      throw new WiringException(
          WiringException.Kind.INVALID,
          "invalid interface name '"
              + ifName
              + "': use 1 to 15 characters without '/', ':' or spaces");
    }
  }

  private static WiringException taken(Path netns, String ifName) {
    return new WiringException(
        WiringException.Kind.NAME_TAKEN,
        netns + " already has an interface " + ifName + ": choose another name");
  }

  private static WiringException wiring(String doing, KernelException cause) {
    WiringException.Kind kind =
        switch (cause.kind()) {
          case NOT_PERMITTED -> WiringException.Kind.NOT_PERMITTED;
          case EXISTS -> WiringException.Kind.NAME_TAKEN;
          case INVALID -> WiringException.Kind.INVALID;
          case NOT_FOUND, BUSY, UNSUPPORTED, OTHER -> WiringException.Kind.FAILED;
        };
    return new WiringException(kind, "cannot " + doing + ": " + message(cause), cause);
  }

  private static String message(RuntimeException e) {
    return String.valueOf(e.getMessage());
  }
}
