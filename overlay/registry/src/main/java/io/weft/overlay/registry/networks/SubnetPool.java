package io.weft.overlay.registry.networks;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.RegistryLimits;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * Chooses automatic IPv4 subnets. They shrink as a range fills: a /16 while over half of it is
 * free, a /20 while over a quarter is, then a /24. Quarantined subnets count as free but are taken
 * last, oldest first; the VNI's quarantine is what isolates a removed network (INV-NET-5).
 *
 * <p>The registry runs this, so changing any choice needs a new feature level.
 *
 * @param used the subnets of networks
 * @param quarantined those of removed networks, with the end of their quarantine
 * @param avoided what belongs to the underlay
 */
public record SubnetPool(
    Collection<IpPrefix> used, Map<IpPrefix, Long> quarantined, Collection<IpPrefix> avoided) {
  /**
   * The fallback range for hosts that route all of the usual range, such as those in a 10.0.0.0/8
   * site.
   */
  public static final IpPrefix FALLBACK = IpPrefix.parseSubnet("100.96.0.0/12");

  /**
   * The range tried last, because Docker also takes its bridges' subnets from it. It was the first
   * fallback up to 0.3.0.
   */
  public static final IpPrefix LAST_RESORT = IpPrefix.parseSubnet("172.24.0.0/13");

  public static final List<IpPrefix> RANGES =
      List.of(RegistryLimits.AUTOMATIC_SUBNETS, FALLBACK, LAST_RESORT);

  public static final String EXHAUSTED =
      "no automatic subnet is left; remove a network, or specify one with --subnet";

  /** Alibaba Cloud's name servers are here, behind the default route. */
  private static final IpPrefix CLOUD_SERVICES = IpPrefix.parseSubnet("100.100.0.0/16");

  private static final int LARGE = RegistryLimits.AUTOMATIC_SUBNET_LENGTH;
  private static final int MEDIUM = 20;
  private static final int SMALL = 24;
  private static final int STEP = 4;
  private static final int MEDIUM_HOST_BLOCK = 26;

  // Times that never come.
  private static final long USED = Long.MAX_VALUE - 1;
  private static final long AVOIDED = Long.MAX_VALUE;

  /**
   * The lowest subnet of the first range that has one.
   *
   * @param hostBlock the requested prefix length, of which 16 blocks should fit; 0 for any
   */
  public Optional<IpPrefix> lowest(List<IpPrefix> ranges, int hostBlock) {
    int longest = hostBlock == 0 ? SMALL : Math.clamp(hostBlock - (long) STEP, LARGE, SMALL);
    return ranges.stream()
        .flatMap(range -> choose(range, LARGE, longest, false).stream())
        .findFirst();
  }

  /** Like {@code lowest}, but picks the highest subnet, and at most a /20. */
  public Optional<IpPrefix> highest(List<IpPrefix> ranges) {
    return ranges.stream()
        .flatMap(range -> choose(range, MEDIUM, SMALL, true).stream())
        .findFirst();
  }

  /**
   * The host block that lets 64 hosts share an automatic /20; 0, the default, for other subnets.
   */
  public static int hostBlock(IpPrefix subnet) {
    return subnet.length() == MEDIUM && RANGES.stream().anyMatch(range -> range.contains(subnet))
        ? MEDIUM_HOST_BLOCK
        : 0;
  }

  /** Rounds prefixes that touch a range up to a /16, so that a command can list them all. */
  public static List<IpPrefix> coarsen(Collection<IpPrefix> prefixes) {
    return prefixes.stream()
        .filter(prefix -> RANGES.stream().anyMatch(prefix::overlaps))
        .map(prefix -> IpPrefix.around(prefix.base(), Math.min(prefix.length(), LARGE)))
        .distinct()
        .toList();
  }

  private Optional<IpPrefix> choose(IpPrefix range, int shortest, int longest, boolean fromTop) {
    long[] freeAt = freeAt(range);
    int free = 0;
    int usable = 0;
    for (long time : freeAt) {
      free += time < USED ? 1 : 0;
      usable += time < AVOIDED ? 1 : 0;
    }
    int reduced = free * 4 > usable ? MEDIUM : SMALL;
    int first = Math.clamp(free * 2 > usable ? LARGE : reduced, shortest, longest);
    for (int length = first; length <= longest; length += STEP) {
      int block = earliest(freeAt, 1 << (SMALL - length), fromTop);
      if (block >= 0) {
        return Optional.of(range.block(length, BigInteger.valueOf(block)));
      }
    }
    return Optional.empty();
  }

  /** For each /24 of the range, the time from which it is free. */
  private long[] freeAt(IpPrefix range) {
    long[] times = new long[1 << (SMALL - range.length())];
    quarantined.forEach((subnet, end) -> mark(times, range, subnet, time -> Math.max(time, end)));
    mark(times, range, CLOUD_SERVICES, _ -> AVOIDED);
    avoided.forEach(prefix -> mark(times, range, prefix, _ -> AVOIDED));
    used.forEach(subnet -> mark(times, range, subnet, _ -> USED));
    return times;
  }

  private static void mark(
      long[] times, IpPrefix range, IpPrefix prefix, LongUnaryOperator change) {
    if (range.overlaps(prefix)) {
      IpPrefix part = prefix.length() < range.length() ? range : prefix;
      int first = part.base().value().subtract(range.base().value()).intValue() >> Byte.SIZE;
      int count = 1 << Math.max(0, SMALL - part.length());
      for (int i = first; i < first + count; i++) {
        times[i] = change.applyAsLong(times[i]);
      }
    }
  }

  /** The number of the aligned block of this many /24s that is free first; -1 if none will be. */
  private static int earliest(long[] freeAt, int size, boolean fromTop) {
    int blocks = freeAt.length / size;
    int best = -1;
    long bestTime = USED;
    for (int n = 0; n < blocks; n++) {
      int block = fromTop ? blocks - 1 - n : n;
      long time = 0;
      for (int i = block * size; i < (block + 1) * size; i++) {
        time = Math.max(time, freeAt[i]);
      }
      if (time < bestTime) {
        best = block;
        bestTime = time;
      }
    }
    return best;
  }
}
