package io.weft.node.docker;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.vxlan.ip.IpPrefix;
import java.math.BigInteger;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Subnets for networks created in Docker without {@code --subnet}. Compose makes and removes many,
 * and each is quarantined afterwards, so they are small and come from the top of the automatic
 * range, while {@code weft network create} starts at the bottom.
 */
final class AutomaticSubnets {
  private static final IpPrefix RANGE = RegistryLimits.AUTOMATIC_SUBNETS;
  private static final int LENGTH = 20;
  private static final int HOST_BLOCK_LENGTH = 26;

  /** The choice is not committed yet, and another host may be choosing too. */
  private static final int CANDIDATES = 48;

  private AutomaticSubnets() {}

  static IpPrefix choose(IpPrefix range, List<IpPrefix> taken, RandomGenerator random) {
    List<IpPrefix> free =
        IntStream.range(0, range.blockCount(LENGTH).intValueExact())
            .mapToObj(i -> range.block(LENGTH, BigInteger.valueOf(i)))
            .filter(block -> taken.stream().noneMatch(block::overlaps))
            .toList();
    if (free.isEmpty()) {
      throw new ApiException(
          ErrorKind.REFUSED, "no free /%d is left in %s; pass --subnet".formatted(LENGTH, range));
    }
    return free.reversed().get(random.nextInt(Math.min(CANDIDATES, free.size())));
  }

  /** The host block's prefix length for such a subnet; 0, the registry's default, for any other. */
  static int hostBlock(IpPrefix subnet) {
    return subnet.length() == LENGTH && RANGE.contains(subnet) ? HOST_BLOCK_LENGTH : 0;
  }
}
