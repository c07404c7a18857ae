package io.weft.vxlan.desired;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import java.net.Inet6Address;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One port of a virtual address, and where its new connections go.
 *
 * @param published the ports on the host's own addresses that lead here too
 * @param proxied the IPv6 host ports that lead here through the agent, because NAT cannot
 * @param preserveClient whether outside clients are exempt from masquerading
 * @param sources a client of the published port must be in each of these lists
 * @param slots the backends, each as often as its weight asks; if empty, connections are refused
 * @param reportRefusals whether to report the connections that backends refuse
 * @param split if it has groups, they divide the slots and replace {@code catchUp}
 * @param limit the cap on each backend's connections; only TCP has one
 */
public record Frontend(
    String service,
    PortRange.Protocol protocol,
    IpPort address,
    List<HostPort> published,
    List<HostPort> proxied,
    boolean preserveClient,
    List<List<IpBlock>> sources,
    Algorithm algorithm,
    List<IpPort> slots,
    CatchUp catchUp,
    boolean reportRefusals,
    Split split,
    Limit limit) {
  /** The longest list of slots in one group. */
  public static final int MAX_SLOTS = 8_192;

  /** How a connection's backend is chosen. */
  public enum Algorithm {
    ROUND_ROBIN,
    SOURCE_HASH,
    LEAST_CONNECTIONS;

    /** The name in the CLI and the API. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Backends with too few connections, which get all new ones within a rate limit. */
  public record CatchUp(List<IpPort> slots, int burst, int perSecond) {
    public static final CatchUp NONE = new CatchUp(List.of(), 0, 0);
  }

  /** The backends that share one label value, and are balanced among themselves. */
  public record Group(List<IpPort> slots, CatchUp catchUp) {}

  /**
   * The choice of a group, which precedes the choice of a backend.
   *
   * @param turns indexes of groups, each in proportion to its share
   * @param retained healthy backends without a share, which keep the flows that they have
   */
  public record Split(List<Group> groups, List<Integer> turns, List<IpPort> retained) {
    public static final Split NONE = new Split(List.of(), List.of(), List.of());
  }

  /**
   * How many connections each backend may have from this host, over all frontends of the service.
   *
   * @param backends the endpoint ID of each backend. Those out of rotation are included, since they
   *     may return with their connections still open
   */
  public record Limit(int connections, Map<IpPort, String> backends) {
    public static final Limit NONE = new Limit(0, Map.of());
  }

  public boolean isLimited() {
    return limit.connections() > 0;
  }

  /** The backends whose existing flows stay with them. */
  public Stream<IpPort> flowTargets() {
    return Stream.concat(slots.stream(), split.retained().stream());
  }

  /** The host ports, whether NAT or the proxy serves them. */
  public Stream<HostPort> hostPorts() {
    return Stream.concat(published.stream(), proxied.stream());
  }

  /** Whether policy lets this client use the host ports. */
  public boolean admits(IpAddress client) {
    return sources.stream().allMatch(blocks -> blocks.stream().anyMatch(b -> b.contains(client)));
  }

  public boolean isIpv6() {
    return address.ip() instanceof Inet6Address;
  }
}
