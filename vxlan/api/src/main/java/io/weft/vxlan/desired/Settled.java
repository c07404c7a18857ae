package io.weft.vxlan.desired;

import java.net.InetAddress;
import java.util.Collection;
import java.util.List;

/**
 * The hosts that a desired state describes completely. Entries and keys for any other host stay as
 * the previous agent left them (INV-NET-4).
 *
 * @param byDefault whether a host is settled unless it is an exception; false just after a start,
 *     while the members are not known yet
 * @param exceptions underlay addresses
 */
public record Settled(boolean byDefault, List<InetAddress> exceptions) {
  /** Every host is settled, so no inherited state is kept. */
  public static final Settled ALL = allBut(List.of());

  /** Copies the list. */
  public Settled {
    exceptions = List.copyOf(exceptions);
  }

  /** Marks only the given hosts as settled. */
  public static Settled only(Collection<InetAddress> hosts) {
    return new Settled(false, List.copyOf(hosts));
  }

  /** Marks all hosts as settled except the given ones. */
  public static Settled allBut(Collection<InetAddress> hosts) {
    return new Settled(true, List.copyOf(hosts));
  }

  /** Whether the host with this address is settled. */
  public boolean contains(InetAddress vtep) {
    return exceptions.contains(vtep) != byDefault;
  }
}
