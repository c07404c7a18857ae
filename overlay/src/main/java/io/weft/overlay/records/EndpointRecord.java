package io.weft.overlay.records;

import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.ip.IpPrefix;
import io.weft.vxlan.ip.MacAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * One endpoint, as its host tells all others under the key {@code ep/<id>}.
 *
 * @param id {@link RecordLimits#MIN_ENDPOINT_ID_DIGITS} to {@link
 *     RecordLimits#MAX_ENDPOINT_ID_DIGITS} lowercase hexadecimal digits
 * @param name what people call it; need not be unique
 * @param networkId the registry's id of its network
 * @param vni the network's, for a host whose registry is not there yet
 * @param ips its addresses in the network, sorted as given
 * @param mac see {@link EndpointMac}
 * @param fence the highest fence of the leases that its addresses came from
 * @param aliases further DNS names
 * @param ports what it listens on, for SRV records
 * @param allowedAddresses further addresses that it may use, such as a floating IP
 * @param gateway set if it is its host's gateway
 */
public record EndpointRecord(
    String id,
    String name,
    String networkId,
    int vni,
    List<InetAddress> ips,
    MacAddress mac,
    SortedMap<String, String> labels,
    long fence,
    List<String> aliases,
    List<PortRange> ports,
    List<IpPrefix> allowedAddresses,
    @Nullable GatewayRole gateway) {

  /** What the keys of endpoint records begin with. */
  public static final String KEY_PREFIX = "ep/";

  /** Copies the collections. */
  public EndpointRecord {
    ips = List.copyOf(ips);
    labels = LabelSets.intern(labels);
    aliases = List.copyOf(aliases);
    ports = List.copyOf(ports);
    allowedAddresses = List.copyOf(allowedAddresses);
  }

  /** One that may use only its own addresses. */
  public EndpointRecord(
      String id,
      String name,
      String networkId,
      int vni,
      List<InetAddress> ips,
      MacAddress mac,
      SortedMap<String, String> labels,
      long fence,
      List<String> aliases,
      List<PortRange> ports) {
    this(id, name, networkId, vni, ips, mac, labels, fence, aliases, ports, List.of(), null);
  }

  /** One without aliases or ports. */
  public EndpointRecord(
      String id,
      String name,
      String networkId,
      int vni,
      List<InetAddress> ips,
      MacAddress mac,
      SortedMap<String, String> labels,
      long fence) {
    this(id, name, networkId, vni, ips, mac, labels, fence, List.of(), List.of());
  }

  /** The same under another fence. */
  public EndpointRecord fencedBy(long other) {
    return new EndpointRecord(
        id,
        name,
        networkId,
        vni,
        ips,
        mac,
        labels,
        other,
        aliases,
        ports,
        allowedAddresses,
        gateway);
  }

  /** The same as a gateway. */
  public EndpointRecord withRole(GatewayRole role) {
    return new EndpointRecord(
        id, name, networkId, vni, ips, mac, labels, fence, aliases, ports, allowedAddresses, role);
  }

  /** The key under which it is gossiped. */
  public String key() {
    return KEY_PREFIX + id;
  }
}
