package io.weft.vxlan.policy;

import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.nftables.ManagedTable;
import io.weft.vxlan.nftables.NftConnection;
import io.weft.vxlan.nftables.Ruleset;
import io.weft.vxlan.nftables.SetContents;
import io.weft.vxlan.nftables.SetElement;
import io.weft.vxlan.nftables.Table;
import io.weft.vxlan.nftables.TableCounters;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps two independent copies of the rules. The owned copy survives {@code nft flush ruleset}; the
 * plain one survives the death of every Weft process. Each covers while the other is replaced.
 */
final class PolicyTables implements AutoCloseable {
  static final String PLAIN = "weft-policy";
  static final String OWNED = "weft-policy-owned";

  private final class Copy {
    final Table table;
    final ManagedTable managed;
    Ruleset rules;

    Copy(Table table) {
      this.table = table;
      managed = new ManagedTable(connection, table, table.name().equals(OWNED));
      rules = new Ruleset(table);
    }
  }

  private final NftConnection connection = new NftConnection(PLAIN);
  private final TableHolder holder = new TableHolder(connection.fd());
  private final List<Copy> plain = copies(PLAIN);
  private final List<Copy> owned;
  private @Nullable Layout layout;
  private boolean adopted;

  PolicyTables(KernelSupport kernel) {
    owned = kernel.ownedTables() ? copies(OWNED) : List.of();
  }

  /** Replies are marked before the rules that need the mark take effect. */
  private List<Copy> copies(String name) {
    return List.of(new Copy(Table.inet(name)), new Copy(Table.bridge(name)));
  }

  /**
   * Schedules a repair if someone else has changed the plain copy, and returns whether they have.
   *
   * @param reread also looks for the table, in case a notification was lost
   */
  boolean checkDamage(boolean reread) {
    boolean inUse = layout != null && layout.needsTables();
    boolean damaged =
        connection.takeModified()
            || (reread && inUse && TableCounters.read(Table.bridge(PLAIN)).isEmpty());
    if (damaged) {
      plain.forEach(copy -> copy.managed.invalidate());
    }
    return damaged && inUse;
  }

  void apply(Layout desired, SetContents contents) {
    if (!desired.equals(layout)) {
      plain.forEach(copy -> copy.rules = BaseChains.render(copy.table, desired, false));
      owned.forEach(copy -> copy.rules = BaseChains.render(copy.table, desired, true));
      layout = desired;
    }
    Map<SetElement, Boolean> changes = contents.takeChanges();
    if (!adopted && !TableCounters.read(Table.bridge(OWNED)).isEmpty()) {
      apply(plain, contents, changes);
      TableHolder.stopAll();
      apply(owned, contents, changes);
    } else {
      apply(Stream.concat(owned.stream(), plain.stream()).toList(), contents, changes);
    }
    adopted = true;
    holder.keep(desired.restricted() && !owned.isEmpty());
  }

  /** Tries every table, since one that was skipped would miss these changes. */
  private static void apply(
      List<Copy> copies, SetContents contents, Map<SetElement, Boolean> changes) {
    LibcException failure = null;
    for (Copy copy : copies) {
      try {
        copy.managed.apply(copy.rules, contents, changes);
      } catch (LibcException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
