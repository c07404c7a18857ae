package io.weft.linux.nftables;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The operations of a transaction on one table. */
public interface TableEditor {
  /** Creates the table, or wakes a dormant one. */
  TableEditor create();

  TableEditor delete();

  /** Removes the rules of all chains. */
  TableEditor flush();

  void flush(String chain);

  void addChain(String name, Ruleset.@Nullable Hook hook);

  void deleteChain(String name);

  void append(String chain, Ruleset.Rule rule);

  void declare(NamedSet set);

  void deleteSet(String name);

  void addElements(String set, List<SetElement> added);

  void deleteElements(String set, List<SetElement> deleted);

  void counter(String name);

  void deleteCounter(String name);
}
