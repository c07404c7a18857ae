package io.weft.vxlan.nftables;

import io.weft.vxlan.ffi.LibcException;
import java.util.function.Consumer;

/** Finds out what nf_tables supports, with transactions that create a table and delete it again. */
public final class FeatureProbe {
  private FeatureProbe() {}

  /** Whether the kernel accepts this rule in such a table. */
  public static boolean accepts(
      NftConnection connection, Table table, boolean owned, Consumer<RuleWriter> rule) {
    TableChange change = new TableChange(table, owned ? TableOwner.NFT_TABLE_F_OWNER : 0);
    change.chain("probe", TableChange.FORWARD, 0);
    rule.accept(change.rule("probe"));
    return accepts(connection, change);
  }

  /** Whether the kernel accepts this new table. */
  public static boolean accepts(NftConnection connection, TableChange change) {
    try {
      connection.commit(change.delete());
      return true;
    } catch (LibcException _) {
      return false;
    }
  }
}
