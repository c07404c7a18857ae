package io.weft.overlay.ipam;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Stream;

/** Chooses which part of its blocks a host gives to another host. */
public final class SpareRanges {
  /** Larger ranges, which only IPv6 has, count as this many addresses, so that sums fit a long. */
  private static final BigInteger PLENTY = BigInteger.ONE.shiftLeft(IpAddress.IPV4_BITS);

  private SpareRanges() {}

  /** The fewest prefixes that cover a block except for one part of it. */
  public static List<IpPrefix> without(IpPrefix block, IpPrefix part) {
    if (!block.overlaps(part)) {
      return List.of(block);
    }
    return part.contains(block)
        ? List.of()
        : halves(block).flatMap(half -> without(half, part).stream()).toList();
  }

  /**
   * The largest unused prefix, halved if it is most of what the host has left, so that two busy
   * hosts do not pass one range back and forth. Empty if every address is taken.
   */
  public static Optional<IpPrefix> choose(
      IpPrefix subnet, List<IpPrefix> blocks, SortedSet<IpAddress> taken) {
    Comparator<IpPrefix> bySize =
        Comparator.<IpPrefix>comparingLong(range -> capacity(subnet, range))
            .thenComparing(Comparator.naturalOrder());
    long free = free(subnet, blocks, taken);
    return blocks.stream()
        .flatMap(block -> unused(block, taken))
        .max(bySize)
        .filter(_ -> free > 0)
        .flatMap(range ->
            capacity(subnet, range) > Math.ceilDiv(free, 2)
                ? halves(range).max(bySize)
                : Optional.of(range));
  }

  /** How many addresses of these blocks can still be assigned. */
  public static long free(IpPrefix subnet, List<IpPrefix> blocks, SortedSet<IpAddress> taken) {
    return blocks.stream()
        .flatMap(block -> unused(block, taken))
        .mapToLong(range -> capacity(subnet, range))
        .sum();
  }

  public static boolean isUnused(IpPrefix block, SortedSet<IpAddress> taken) {
    SortedSet<IpAddress> above = taken.tailSet(block.base());
    return above.isEmpty() || !block.contains(above.first());
  }

  private static long capacity(IpPrefix subnet, IpPrefix range) {
    return LocalAddresses.capacity(subnet, range).min(PLENTY).longValueExact();
  }

  private static Stream<IpPrefix> unused(IpPrefix block, SortedSet<IpAddress> taken) {
    return isUnused(block, taken)
        ? Stream.of(block)
        : halves(block).flatMap(half -> unused(half, taken));
  }

  private static Stream<IpPrefix> halves(IpPrefix block) {
    return block.length() == block.ip().bits()
        ? Stream.empty()
        : Stream.of(block.base(), block.last())
            .map(end -> IpPrefix.around(end, block.length() + 1));
  }
}
