package io.weft.hostnet.policy;

import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.Nftables;
import io.weft.linux.nftables.PartCache;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableHolder;
import io.weft.linux.nftables.TableReconciler;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps two independent copies of the rules. The owned copy survives {@code nft flush ruleset}; the
 * plain one survives the death of every Weft process. Each covers while the other is replaced.
 */
final class PolicyTables {
  static final String PLAIN = "weft-policy";
  static final String OWNED = "weft-policy-owned";

  private final class Copy {
    final TableReconciler reconciler;
    Ruleset rules;

    Copy(Table table) {
      reconciler = new TableReconciler(nftables, table, table.name().equals(OWNED));
      rules = new Ruleset(table);
    }

    /** A copy with the same rules that assumes nothing about the kernel. */
    Copy restarted() {
      Copy copy = new Copy(rules.table());
      copy.rules = rules;
      return copy;
    }
  }

  private final Nftables nftables;
  private final TableHolder holder;
  private final List<Copy> plain;
  private final List<Copy> owned;
  private final PartCache parts = new PartCache();
  private @Nullable Layout layout;
  private boolean adopted;

  PolicyTables(Nftables nftables, KernelSupport kernel) {
    this.nftables = nftables;
    plain = copies(PLAIN);
    owned = kernel.ownedTables() ? copies(OWNED) : List.of();
    holder =
        kernel.ownedTables() && nftables instanceof LinuxNftables linux
            ? new TableHolder(linux)
            : TableHolder.NONE;
  }

  TableHolder holder() {
    return holder;
  }

  /** Whether the previous agent's owned copy is in force, and may be the only one. */
  boolean ownedIsInherited() {
    return !adopted
        && holder != TableHolder.NONE
        && nftables.list(Table.bridge(OWNED)).filter(t -> !t.chains().isEmpty()).isPresent();
  }

  /**
   * The inet and bridge tables, in that order, so that replies are marked before the rules that
   * need the mark take effect.
   */
  private List<Copy> copies(String name) {
    return Arrays.asList(new Copy(Table.inet(name)), new Copy(Table.bridge(name)));
  }

  /** Returns whether it repaired the plain copy. */
  boolean apply(Layout desired, SetContents contents) {
    boolean repaired = false;
    if (adopted && layout != null && !layout.filtersEgress() && desired.filtersEgress()) {
      // The inet table is written first, and would drop what the bridge table does not mark yet.
      layout = null;
      render(desired, false);
      repaired = commit(contents);
    }
    if (!desired.equals(layout)) {
      render(desired, true);
      layout = desired;
    }
    if (ownedIsInherited()) {
      owned.replaceAll(Copy::restarted);
      apply(plain, contents);
    }
    holder.stopPrevious();
    repaired |= commit(contents);
    adopted = true;
    holder.keep(this, desired.needsTables());
    return repaired;
  }

  private void render(Layout desired, boolean gatewaysMarked) {
    plain.forEach(copy ->
        copy.rules = BaseChains.render(copy.rules.table(), parts, desired, false, gatewaysMarked));
    owned.forEach(copy ->
        copy.rules = BaseChains.render(copy.rules.table(), parts, desired, true, gatewaysMarked));
    parts.evictUnused();
  }

  /** Writes changed elements under the current rules, and returns whether it repaired a table. */
  boolean commit(SetContents contents) {
    return apply(Stream.concat(owned.stream(), plain.stream()).toList(), contents);
  }

  private static boolean apply(List<Copy> copies, SetContents contents) {
    return TableReconciler.applyAll(
        copies.stream().map(copy -> Map.entry(copy.reconciler, copy.rules)).toList(), contents);
  }
}
