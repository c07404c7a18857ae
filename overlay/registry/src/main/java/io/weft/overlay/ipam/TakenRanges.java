package io.weft.overlay.ipam;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import java.math.BigInteger;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of used addresses. Adjacent ranges are merged, so that a search skips a long run of used
 * blocks in one step.
 */
public final class TakenRanges {
  /** The last address of each range, by its first. */
  private final TreeMap<IpAddress, IpAddress> ranges = new TreeMap<>();

  /** Marks a block as used. It may overlap used ranges. */
  public void take(IpPrefix block) {
    IpAddress first = block.base();
    IpAddress last = block.last();
    Map.Entry<IpAddress, IpAddress> below = ranges.floorEntry(first);
    if (below != null && reaches(below.getValue(), first)) {
      first = below.getKey();
      last = max(last, below.getValue());
    }
    Map.Entry<IpAddress, IpAddress> above = ranges.higherEntry(first);
    while (above != null && reaches(last, above.getKey())) {
      last = max(last, above.getValue());
      ranges.remove(above.getKey());
      above = ranges.higherEntry(first);
    }
    ranges.put(first, last);
  }

  /** Frees a block, which must be entirely in use. */
  public void free(IpPrefix block) {
    IpAddress first = block.base();
    IpAddress last = block.last();
    Map.Entry<IpAddress, IpAddress> around = ranges.floorEntry(first);
    if (around == null || around.getValue().compareTo(last) < 0) {
      throw new IllegalArgumentException(block + " is not taken");
    }
    ranges.remove(around.getKey());
    if (around.getKey().compareTo(first) < 0) {
      ranges.put(around.getKey(), first.plus(-1));
    }
    if (around.getValue().compareTo(last) > 0) {
      ranges.put(last.plus(1), around.getValue());
    }
  }

  /** The last (1) or first (-1) address of the range around a used address. */
  public IpAddress edge(IpAddress used, int direction) {
    Map.Entry<IpAddress, IpAddress> range = ranges.floorEntry(used);
    return direction > 0 ? range.getValue() : range.getKey();
  }

  /** Whether nothing is taken. */
  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  /** The end of the last range that has an address in the block, or null when all of it is free. */
  @Nullable IpAddress endWithin(IpPrefix block) {
    Map.Entry<IpAddress, IpAddress> range = ranges.floorEntry(block.last());
    return range != null && range.getValue().compareTo(block.base()) >= 0 ? range.getValue() : null;
  }

  /** Whether a range ending at {@code last} adjoins or overlaps one starting at {@code first}. */
  private static boolean reaches(IpAddress last, IpAddress first) {
    return last.bits() == first.bits()
        && last.value().add(BigInteger.ONE).compareTo(first.value()) >= 0;
  }

  private static IpAddress max(IpAddress one, IpAddress other) {
    return one.compareTo(other) >= 0 ? one : other;
  }
}
