package io.weft.hostnet.policy;

import io.weft.linux.nftables.Field;
import java.util.SortedSet;
import java.util.function.BiConsumer;

/** The sets of allowed addresses that have elements; see {@link SetNames#PREFIXES}. */
record PrefixSets(SortedSet<String> names) {
  /** Passes each one that goes with a set of addresses, and the address masked to fit it. */
  void forEach(String set, boolean ipv6, Field address, BiConsumer<String, Field> action) {
    String start = SetNames.prefixes(set, ipv6);
    for (String name : names.subSet(start, start + Character.MAX_VALUE)) {
      action.accept(name, address.prefix(Integer.parseInt(name.substring(start.length()))));
    }
  }
}
