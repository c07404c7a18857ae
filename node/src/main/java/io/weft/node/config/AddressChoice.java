package io.weft.node.config;

import io.weft.gossip.IpText;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.PeerLookup;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.vxlan.kernel.InterfaceAddress;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The address that a host advertises when none is configured.
 *
 * @param explanation what was chosen and why, and any alternatives
 */
public record AddressChoice(InetAddress address, String explanation) {

  /**
   * Prefers the route to a peer, then the default route, then the host's only address.
   *
   * @throws ApiException if there is no address, or no way to choose between several
   */
  public static AddressChoice detect(List<PeerAddress> peers) {
    List<InterfaceAddress> all = HostNetwork.addresses();
    Optional<InetAddress> routed = PeerLookup.localAddress(peers);
    if (routed.isPresent()) {
      return explained(
          routed.get(),
          peers.isEmpty() ? "has the default route" : "has the route to the other hosts",
          all);
    }
    boolean ipv6 =
        peers.isEmpty()
            ? all.stream().allMatch(a -> a.prefix().isIpv6())
            : peers.getFirst().ip() instanceof Inet6Address;
    List<InterfaceAddress> usable = all.stream().filter(a -> a.prefix().isIpv6() == ipv6).toList();
    if (usable.size() == 1) {
      return explained(usable.getFirst().prefix().address(), "is this host's only address", all);
    }
    throw new ApiException(
        ErrorKind.USAGE,
        "cannot detect an address that peers can reach: set 'advertise' in the configuration"
            + (usable.isEmpty() ? "" : " to one of " + list(usable)));
  }

  private static AddressChoice explained(
      InetAddress address, String reason, List<InterfaceAddress> all) {
    List<InterfaceAddress> chosen = new ArrayList<>();
    List<InterfaceAddress> others = new ArrayList<>();
    for (InterfaceAddress candidate : all) {
      if (candidate.prefix().address().equals(address)) {
        chosen.add(candidate);
      } else if (candidate.prefix().isIpv6() == address instanceof Inet6Address) {
        others.add(candidate);
      }
    }
    String text =
        "advertising %s, which %s"
            .formatted(chosen.isEmpty() ? IpText.of(address) : list(chosen), reason);
    return new AddressChoice(
        address,
        others.isEmpty()
            ? text
            : text
                + "; if peers reach this host at %s instead, set 'advertise' to that address"
                    .formatted(list(others)));
  }

  private static String list(List<InterfaceAddress> addresses) {
    return addresses.stream()
        .map(a -> a.prefix().ip() + " (" + a.device() + ")")
        .collect(Collectors.joining(", "));
  }
}
