package io.weft.vxlan.desired;

import java.net.InetAddress;
import java.util.Collection;
import java.util.List;

/**
 * The hosts of which a desired state tells all. Entries and keys that lead to any other host stay,
 * as a former run has left them (INV-NET-4).
 *
 * @param byDefault whether a host is among them unless it is an exception; where not, a start is so
 *     recent that it is not known who there is
 * @param exceptions addresses on the underlay
 */
public record Settled(boolean byDefault, List<InetAddress> exceptions) {
  /** Nothing of a former run's stays. */
  public static final Settled ALL = allBut(List.of());

  /** Copies the list. */
  public Settled {
    exceptions = List.copyOf(exceptions);
  }

  /** Marks only the given hosts as settled. */
  public static Settled only(Collection<InetAddress> hosts) {
    return new Settled(false, List.copyOf(hosts));
  }

  /** All others than these. */
  public static Settled allBut(Collection<InetAddress> hosts) {
    return new Settled(true, List.copyOf(hosts));
  }

  /** Whether the host with this address is among them. */
  public boolean contains(InetAddress vtep) {
    return exceptions.contains(vtep) != byDefault;
  }
}
