package io.weft.overlay.registry;

import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.ip.IpAddress;
import io.weft.vxlan.ip.IpPrefix;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who may reach some endpoints of a network. An endpoint that no policy selects is open; any other
 * takes what one of its policies allows, and replies.
 *
 * @param name unique in the cluster
 * @param network its name
 */
public record Policy(String name, String network, LabelSelector select, List<Rule> allow) {
  /** Copies the list. */
  public Policy {
    allow = List.copyOf(allow);
  }

  /**
   * Something that is allowed; with neither {@code from} nor {@code cidr}, to anybody.
   *
   * @param from endpoints of the same network
   * @param cidr source addresses
   * @param ports none: every port of every protocol
   */
  public record Rule(@Nullable LabelSelector from, @Nullable IpPrefix cidr, List<PortRange> ports) {
    /** Checks the source, copies the list. */
    public Rule {
      if (from != null && cidr != null) {
        throw new IllegalArgumentException(
            "a rule has 'from' or 'cidr', not both: split it in two");
      }
      if (cidr != null && !IpAddress.of(cidr.base().toInetAddress()).equals(cidr.base())) {
        throw new IllegalArgumentException("'cidr' is IPv4 mapped into IPv6: write it as IPv4");
      }
      ports = List.copyOf(ports);
    }
  }
}
