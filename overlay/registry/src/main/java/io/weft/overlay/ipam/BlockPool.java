package io.weft.overlay.ipam;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds free blocks inside a larger one, lowest first. */
public final class BlockPool {
  /** The number of blocks scanned before a pool counts as exhausted. It exceeds the lease limit. */
  public static final int MAX_SCANNED_BLOCKS = 1 << 20;

  private BlockPool() {}

  /**
   * The lowest block of the given length that is not taken.
   *
   * @param pool the block to choose from
   * @param blockLength prefix length of the blocks, at least the pool's
   * @param taken whether a block may not be used; asked in ascending order
   */
  public static Optional<IpPrefix> lowestFree(
      IpPrefix pool, int blockLength, Predicate<IpPrefix> taken) {
    int limit =
        pool.blockCount(blockLength).min(BigInteger.valueOf(MAX_SCANNED_BLOCKS)).intValueExact();
    for (int number = 0; number < limit; number++) {
      IpPrefix block = pool.block(blockLength, BigInteger.valueOf(number));
      if (!taken.test(block)) {
        return Optional.of(block);
      }
    }
    return Optional.empty();
  }

  /**
   * The lowest free block of the given length. Taken ranges are skipped without scanning them.
   *
   * @param pool the block to choose from
   * @param blockLength prefix length of the blocks, at least the pool's
   * @param taken the sets of unavailable addresses
   */
  public static Optional<IpPrefix> lowestFree(
      IpPrefix pool, int blockLength, List<TakenRanges> taken) {
    BigInteger limit = pool.blockCount(blockLength).min(BigInteger.valueOf(MAX_SCANNED_BLOCKS));
    BigInteger number = BigInteger.ZERO;
    while (number.compareTo(limit) < 0) {
      IpPrefix block = pool.block(blockLength, number);
      Optional<IpAddress> end =
          taken.stream()
              .map(ranges -> ranges.endWithin(block))
              .filter(Objects::nonNull)
              .max(Comparator.naturalOrder());
      if (end.isEmpty()) {
        return Optional.of(block);
      }
      BigInteger passed = end.get().value().subtract(pool.base().value());
      number = passed.shiftRight(pool.base().bits() - blockLength).add(BigInteger.ONE);
    }
    return Optional.empty();
  }
}
