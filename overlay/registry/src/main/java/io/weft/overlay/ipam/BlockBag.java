package io.weft.overlay.ipam;

import io.weft.linux.ip.IpPrefix;
import java.util.Map;
import java.util.TreeMap;

/** A multiset of address blocks of any prefix length, with a fast overlap test. */
public final class BlockBag {
  /** Each block's count, grouped by prefix length. There are usually only one or two lengths. */
  private final TreeMap<Integer, TreeMap<IpPrefix, Integer>> byLength = new TreeMap<>();

  /** Adds one occurrence of a block. */
  public void add(IpPrefix block) {
    byLength.computeIfAbsent(block.length(), n -> new TreeMap<>()).merge(block, 1, Integer::sum);
  }

  /** Removes one occurrence of a block. */
  public void remove(IpPrefix block) {
    TreeMap<IpPrefix, Integer> same = byLength.get(block.length());
    if (same == null || !same.containsKey(block)) {
      throw new IllegalArgumentException(block + " is not in it");
    }
    same.computeIfPresent(block, (key, times) -> times > 1 ? times - 1 : null);
    if (same.isEmpty()) {
      byLength.remove(block.length());
    }
  }

  /** Whether the block overlaps any block in this multiset. */
  public boolean overlaps(IpPrefix block) {
    for (Map.Entry<Integer, TreeMap<IpPrefix, Integer>> entry : byLength.entrySet()) {
      int length = entry.getKey();
      if (length > block.base().bits()) {
        return false; // IPv6 from here on, and the block is IPv4
      }
      // Of blocks of one length the first at or after its own base decides, or the one around it.
      IpPrefix first = entry.getValue().ceilingKey(IpPrefix.around(block.base(), length));
      if (first != null && first.overlaps(block)) {
        return true;
      }
    }
    return false;
  }
}
