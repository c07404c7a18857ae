package io.weft.vxlan.desired;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.AddressOrder;
import io.weft.linux.ip.MacAddress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One network as it should be on this host.
 *
 * @param vni VXLAN network identifier, 1..2^24-1 (RFC 7348)
 * @param mtu octets of the largest IP packet inside
 * @param portsByDevice endpoints of this host
 * @param fdb the underlay address behind each remote endpoint's MAC
 * @param neighbours the MAC of each remote address
 * @param floodTo underlay addresses that get a copy of broadcast, multicast and unknown unicast
 * @param floodAndLearn whether addresses move between endpoints unannounced, so that ARP and ND
 *     must cross the tunnels and unknown MACs be learned
 */
public record DesiredNetwork(
    int vni,
    int mtu,
    PersistentMap<String, LocalPort> portsByDevice,
    PersistentMap<MacAddress, InetAddress> fdb,
    PersistentMap<InetAddress, MacAddress> neighbours,
    List<InetAddress> floodTo,
    boolean floodAndLearn,
    DesiredRouting routing) {

  /** Least MTU: IPv6's (RFC 8200, section 5). */
  public static final int MIN_MTU = 1280;

  /** Greatest MTU: a 16-bit packet length less VXLAN's headers. */
  public static final int MAX_MTU = 65_000;

  /** The highest VNI, which is reserved for Weft's tunnel probes. */
  public static final int PROBE_VNI = 0xff_ffff;

  /** Checks VNI and MTU, copies the lists. */
  public DesiredNetwork {
    if (vni < 1 || vni > 0xff_ffff) {
      throw new IllegalArgumentException("VNI " + vni + " is not in 1..16777215");
    }
    if (mtu < MIN_MTU || mtu > MAX_MTU) {
      throw new IllegalArgumentException(
          "MTU " + mtu + " of VNI " + vni + " is not in " + MIN_MTU + ".." + MAX_MTU);
    }
    floodTo = floodTo instanceof FloodList ? floodTo : List.copyOf(floodTo);
  }

  /** Creates a network from lists. The last claim to a MAC or an address wins. */
  public DesiredNetwork(
      int vni,
      int mtu,
      List<LocalPort> ports,
      List<RemoteEndpoint> remotes,
      List<InetAddress> floodTo) {
    this(
        vni,
        mtu,
        PersistentMap.index(ports, LocalPort::deviceName),
        fdbOf(remotes),
        neighboursOf(remotes),
        floodTo,
        false,
        DesiredRouting.NONE);
  }

  private static PersistentMap<MacAddress, InetAddress> fdbOf(List<RemoteEndpoint> remotes) {
    PersistentMap<MacAddress, InetAddress> fdb = PersistentMap.empty();
    for (RemoteEndpoint remote : remotes) {
      fdb = fdb.with(remote.mac(), remote.vtep());
    }
    return fdb;
  }

  private static PersistentMap<InetAddress, MacAddress> neighboursOf(List<RemoteEndpoint> remotes) {
    PersistentMap<InetAddress, MacAddress> neighbours = PersistentMap.empty(AddressOrder.BY_OCTETS);
    for (RemoteEndpoint remote : remotes) {
      for (InetAddress ip : remote.neighbourAddresses()) {
        neighbours = neighbours.with(ip, remote.mac());
      }
    }
    return neighbours;
  }

  /** The endpoints of this host. */
  public Collection<LocalPort> ports() {
    return portsByDevice.values();
  }

  /** A copy of this network with the given local ports. */
  public DesiredNetwork withPorts(PersistentMap<String, LocalPort> ports) {
    return new DesiredNetwork(vni, mtu, ports, fdb, neighbours, floodTo, floodAndLearn, routing);
  }

  /** Lists the endpoints of other hosts by MAC, in linear time. */
  public List<RemoteEndpoint> remotes() {
    Map<MacAddress, List<InetAddress>> ips = new TreeMap<>();
    neighbours.forEach((ip, mac) -> {
      if (!ip.equals(mac.linkLocal())) {
        ips.computeIfAbsent(mac, _ -> new ArrayList<>()).add(ip);
      }
    });
    return fdb.entrySet().stream()
        .map(e ->
            new RemoteEndpoint(e.getKey(), ips.getOrDefault(e.getKey(), List.of()), e.getValue()))
        .toList();
  }

  boolean differsOnlyInEndpoints(DesiredNetwork other) {
    return vni == other.vni
        && mtu == other.mtu
        && routing.equals(other.routing)
        && floodAndLearn == other.floodAndLearn
        && floodTo.equals(other.floodTo);
  }

  /** Name of the network's bridge. */
  public String bridgeName() {
    return DeviceNames.bridge(vni);
  }

  /** Name of the network's VXLAN device. */
  public String vxlanName() {
    return DeviceNames.vxlan(vni);
  }
}
