package io.weft.vxlan.desired;

import io.weft.linux.ip.IpPrefix;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * The traffic filter of one local endpoint.
 *
 * @param revision of the policies that this follows from; later ones have a higher one, and under
 *     one revision only the sources of {@code allowed} change
 * @param allowed the allowed ingress besides replies; absent if ingress is unrestricted
 * @param egress the allowed egress, with destinations in place of sources
 * @param host the gateway addresses from which its own host always reaches it
 * @param rejectExcept if present, denied outbound TCP connections are reset, except to these
 *     addresses
 */
public record PortFilter(
    LocalPort port,
    long revision,
    Optional<List<Allowance>> allowed,
    Optional<List<Allowance>> egress,
    List<InetAddress> host,
    Optional<List<IpPrefix>> rejectExcept) {
  /** Copies the lists. */
  public PortFilter {
    allowed = allowed.map(List::copyOf);
    egress = egress.map(List::copyOf);
    host = List.copyOf(host);
  }

  /** A copy of this filter without the exception for its host. */
  public PortFilter withoutHost() {
    return new PortFilter(port, revision, allowed, egress, List.of(), rejectExcept);
  }

  /** Whether neither direction is filtered. */
  public boolean isOpen() {
    return allowed.isEmpty() && egress.isEmpty();
  }

  /** A filter that passes only replies, and gives way to any policy. */
  public static PortFilter closed(LocalPort port) {
    return new PortFilter(
        port, 0, Optional.of(List.of()), Optional.of(List.of()), List.of(), Optional.empty());
  }
}
