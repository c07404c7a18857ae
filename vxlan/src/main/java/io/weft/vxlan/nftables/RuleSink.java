package io.weft.vxlan.nftables;

import io.weft.vxlan.netlink.MessageWriter;
import java.util.List;

/** Receives finished rules and the sets that they use. */
abstract class RuleSink {
  abstract Table table();

  abstract void append(String chain, MessageWriter rule);

  abstract void declare(NamedSet set);

  /** Creates a constant set that is deleted with its rule, and returns its ID. */
  abstract int anonymousSet(int keyType, List<byte[]> keys);
}
