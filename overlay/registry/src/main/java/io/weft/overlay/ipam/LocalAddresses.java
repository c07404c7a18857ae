package io.weft.overlay.ipam;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import java.io.Serial;
import java.math.BigInteger;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Chooses addresses for endpoints within the blocks that a host holds. */
public final class LocalAddresses {

  /** No address can be allocated. */
  public static final class UnavailableException extends Exception {
    @Serial private static final long serialVersionUID = 1;

    private final boolean exhausted;
    private final boolean ipv6;

    UnavailableException(boolean exhausted, IpPrefix subnet, String message) {
      super(message);
      this.exhausted = exhausted;
      this.ipv6 = subnet.isIpv6();
    }

    /** Whether the address that could not be allocated is an IPv6 one. */
    public boolean ipv6() {
      return ipv6;
    }

    /** Whether all of the host's blocks are full, so that leasing another would help. */
    public boolean exhausted() {
      return exhausted;
    }
  }

  private LocalAddresses() {}

  /**
   * As {@link #pick(IpPrefix, List, SortedSet, IpAddress, IpAddress)}, starting after the highest
   * address in use.
   */
  public static IpAddress pick(
      IpPrefix subnet,
      List<IpPrefix> blocks,
      SortedSet<IpAddress> taken,
      @Nullable IpAddress wanted)
      throws UnavailableException {
    return pick(subnet, blocks, taken, wanted, taken.isEmpty() ? null : taken.last());
  }

  /**
   * Picks the requested address, or else the next free one after the last allocation. The search
   * wraps around all blocks, so that a released address is reused as late as possible.
   *
   * @param subnet the network's subnet; its first address, and for IPv4 its last, are never
   *     allocated
   * @param blocks this host's blocks in the subnet
   * @param taken the network's addresses that are in use on this host
   * @param wanted the requested address, or null for any
   * @param lastGiven the search starts after this address; null to start at the lowest
   */
  public static IpAddress pick(
      IpPrefix subnet,
      List<IpPrefix> blocks,
      SortedSet<IpAddress> taken,
      @Nullable IpAddress wanted,
      @Nullable IpAddress lastGiven)
      throws UnavailableException {
    if (wanted != null) {
      return check(subnet, blocks, taken, wanted);
    }
    IpAddress free = free(subnet, blocks.stream().sorted().toList(), taken, lastGiven);
    if (free != null) {
      return free;
    }
    throw new UnavailableException(
        true,
        subnet,
        blocks.isEmpty()
            ? "this host holds no block of " + subnet
            : "all addresses of this host's blocks %s are in use".formatted(blocks));
  }

  private static @Nullable IpAddress free(
      IpPrefix subnet,
      List<IpPrefix> blocks,
      SortedSet<IpAddress> taken,
      @Nullable IpAddress lastGiven) {
    for (IpPrefix block : blocks) {
      if (lastGiven == null || block.last().compareTo(lastGiven) > 0) {
        IpAddress start =
            lastGiven != null && block.contains(lastGiven) ? lastGiven.plus(1) : block.base();
        IpAddress found = scan(subnet, block, taken, start, block.last());
        if (found != null) {
          return found;
        }
      }
    }
    for (IpPrefix block : blocks) {
      if (lastGiven != null && block.base().compareTo(lastGiven) <= 0) {
        IpAddress end = block.contains(lastGiven) ? lastGiven : block.last();
        IpAddress found = scan(subnet, block, taken, block.base(), end);
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }

  private static @Nullable IpAddress scan(
      IpPrefix subnet, IpPrefix block, SortedSet<IpAddress> taken, IpAddress from, IpAddress to) {
    for (IpAddress next = from; next.compareTo(to) <= 0; next = next.plus(1)) {
      if (block.contains(next) && !taken.contains(next) && !isNeverGiven(subnet, next)) {
        return next;
      }
      if (next.equals(to)) {
        break;
      }
    }
    return null;
  }

  /** The number of assignable addresses in one of the subnet's blocks. */
  public static BigInteger capacity(IpPrefix subnet, IpPrefix block) {
    long never =
        Stream.of(subnet.base(), subnet.last())
            .filter(address -> block.contains(address) && isNeverGiven(subnet, address))
            .count();
    return block.size().subtract(BigInteger.valueOf(never));
  }

  /** Whether the address is the subnet's first or, for IPv4, its last. */
  public static boolean isNeverGiven(IpPrefix subnet, IpAddress address) {
    return address.equals(subnet.base()) || (!subnet.isIpv6() && address.equals(subnet.last()));
  }

  private static IpAddress check(
      IpPrefix subnet, List<IpPrefix> blocks, SortedSet<IpAddress> taken, IpAddress wanted)
      throws UnavailableException {
    if (!subnet.contains(wanted)) {
      throw new UnavailableException(
          false, subnet, "%s is outside the network's subnet %s".formatted(wanted, subnet));
    }
    if (isNeverGiven(subnet, wanted)) {
      throw new UnavailableException(
          false,
          subnet,
          "%s is the first or last address of %s and cannot be assigned".formatted(wanted, subnet));
    }
    if (blocks.stream().noneMatch(block -> block.contains(wanted))) {
      throw new UnavailableException(
          false,
          subnet,
          "%s is outside this host's blocks %s; choose an address in them, or attach on the"
                  .formatted(wanted, blocks)
              + " host that holds it ('weft leases')");
    }
    if (taken.contains(wanted)) {
      throw new UnavailableException(false, subnet, inUseHere(wanted));
    }
    return wanted;
  }

  /** The error message for an address that is already in use on this host. */
  public static String inUseHere(IpAddress wanted) {
    return wanted + " is in use on this host; see 'weft endpoints'";
  }
}
