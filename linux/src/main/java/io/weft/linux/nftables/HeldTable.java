package io.weft.linux.nftables;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A table with a second, owned copy that survives {@code nft flush ruleset}. The plain copy
 * survives the death of every Weft process, and each covers while the other is replaced. A packet
 * passes both, so the rules must be idempotent. Use it from the {@link TableHolder}'s thread.
 */
public final class HeldTable {
  private final Table table;
  private final TableReconciler plain;
  private final Nftables nftables;
  private TableHolder holder = TableHolder.NONE;
  private @Nullable TableReconciler owned;
  private SetContents contents = new SetContents();
  private Consumer<Ruleset> render = _ -> {};
  private @Nullable Object input;
  private Ruleset rules;
  private @Nullable Ruleset copy;
  private boolean wanted = true;
  private boolean optional;

  /** Whether {@link #copy} has the rules. */
  private boolean copied;

  public HeldTable(Nftables nftables, Table table) {
    this.nftables = nftables;
    this.table = table;
    plain = new TableReconciler(nftables, table);
    rules = new Ruleset(table);
  }

  /** Keeps the owned copy on this holder's socket. Until then there is only the plain one. */
  public HeldTable heldBy(TableHolder next) {
    holder = next;
    owned = next.add(this, TableHolder.copyOf(table));
    return this;
  }

  /** Like {@link #heldBy}, but by default this table is never a host's only owned one. */
  public HeldTable optionallyHeldBy(TableHolder next) {
    optional = true;
    return heldBy(next);
  }

  boolean isOptional() {
    return optional;
  }

  /** Sets whether the next {@link #apply} keeps an owned copy. */
  public void hold(boolean held) {
    wanted = held;
  }

  /** Whether a flush has left only the previous agent's owned copy. */
  public boolean onlyInherited() {
    return owned != null
        && !holder.resumed()
        && hasRules(TableHolder.copyOf(table))
        && !hasRules(table);
  }

  private boolean hasRules(Table which) {
    return nftables.list(which).stream()
        .flatMap(listing -> listing.chains().values().stream())
        .anyMatch(chain -> !chain.labels().isEmpty());
  }

  /** See {@link TableReconciler#apply(Object, Consumer)}. */
  public boolean apply(Object from, Consumer<Ruleset> renderer) {
    return apply(from, renderer, contents);
  }

  /** Also applies the changes of the sets' contents. */
  public boolean apply(Object from, Consumer<Ruleset> renderer, SetContents elements) {
    if (!from.equals(input)) {
      Ruleset next = new Ruleset(table);
      renderer.accept(next);
      rules = next;
      render = renderer;
      input = from;
      copy = null;
    }
    contents = elements;
    return write();
  }

  /** Deletes both copies. */
  public void remove() {
    apply(table, _ -> {});
  }

  /** Writes the owned copy if the rules predate the holder's resumption, or its scope changed. */
  void resume() {
    if (input != null && copyIsStale()) {
      write();
    }
  }

  private boolean copyIsStale() {
    return copy == null || copied != (wanted && holder.admits(this));
  }

  private boolean write() {
    if (owned == null || !holder.resumed()) {
      return plain.apply(rules, contents, contents.takeChanges());
    }
    if (copy == null || copyIsStale()) {
      copy = new Ruleset(TableHolder.copyOf(table));
      copied = wanted && holder.admits(this);
      if (copied) {
        render.accept(copy);
        // The plain copy goes first, so that its counters, which outlive a restart, see the drops.
        copy.postponeHooks();
      }
    }
    boolean repaired =
        TableReconciler.applyAll(
            List.of(Map.entry(plain, rules), Map.entry(owned, copy)), contents);
    holder.keep(this, !copy.chains.isEmpty());
    return repaired;
  }
}
