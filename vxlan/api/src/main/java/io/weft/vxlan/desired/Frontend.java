package io.weft.vxlan.desired;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import java.net.Inet6Address;
import java.util.List;
import java.util.Locale;

/**
 * One port of a virtual address, and where its new connections go.
 *
 * @param published the ports on the host's own addresses that lead here too
 * @param proxied the IPv6 host ports that lead here through the agent, because NAT cannot
 * @param preserveClient whether outside clients are exempt from masquerading
 * @param sources a client of the published port must be in each of these lists
 * @param slots the backends, each as often as its weight asks; if empty, connections are refused
 * @param reportRefusals whether to report the connections that backends refuse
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
    boolean reportRefusals) {
  /** The longest list of slots. */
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

  /** Whether policy lets this client use the host ports. */
  public boolean admits(IpAddress client) {
    return sources.stream().allMatch(blocks -> blocks.stream().anyMatch(b -> b.contains(client)));
  }

  public boolean isIpv6() {
    return address.ip() instanceof Inet6Address;
  }
}
