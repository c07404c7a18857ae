package io.weft.linux.nftables;

import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The tables of one network namespace, for one thread at a time. A rejected request throws a {@code
 * LibcException} or a {@code NetlinkException}.
 */
public interface Nftables {
  /** Whether another program has modified a table. */
  enum Drift {
    NONE,
    /** Notifications may have been lost. */
    UNKNOWN,
    MODIFIED
  }

  /**
   * Applies all of the edits or none, creating the table first if it is missing.
   *
   * @param owned closes the table to other sockets, and ties its lifetime to this one's
   */
  void commit(Table table, boolean owned, Consumer<TableEditor> edits);

  /** Lists a table's structure; empty if there is no such table. */
  Optional<TableListing> list(Table table);

  /** A digest of the rules, for a table whose labels could be forged. */
  TableState state(Table table);

  /** The elements of the chosen sets; none without the table. */
  Set<SetElement> elements(Table table, Predicate<String> sets);

  /** The drift since the last call for this table. */
  Drift takeDrift(Table table);

  /** Stops tracking the drift of a table that will not be used again. */
  void forget(Table table);
}
