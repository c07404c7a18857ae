package io.weft.vxlan.nftables;

import io.weft.vxlan.ffi.Errno;
import io.weft.vxlan.ffi.LibcException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings a table to a {@link Ruleset} by sending only the chains and set elements that differ. */
public final class ManagedTable {
  private static final Logger LOG = LoggerFactory.getLogger(ManagedTable.class);

  private final NftConnection connection;
  private final Table table;
  private final int flags;

  /** Null while the kernel's state is unknown. */
  private @Nullable Ruleset applied;

  /** An owned table is closed to other sockets, and lasts as long as the connection's is open. */
  public ManagedTable(NftConnection connection, Table table, boolean owned) {
    this.connection = connection;
    this.table = table;
    flags = owned ? TableOwner.NFT_TABLE_F_OWNER : 0;
  }

  /** Makes the next {@link #apply} replace the whole table. */
  public void invalidate() {
    applied = null;
  }

  /**
   * Applies a ruleset; one without chains deletes the table. Sets that it does not use are ignored.
   *
   * @param changes what has changed in {@code contents} since the last call
   * @throws LibcException if the kernel rejects it
   */
  public void apply(Ruleset desired, SetContents contents, Map<SetElement, Boolean> changes) {
    List<Consumer<TableChange>> steps = new ArrayList<>();
    Ruleset before = applied;
    if (desired.chains.isEmpty()) {
      if (before == null || !before.chains.isEmpty()) {
        steps.add(TableChange::delete);
      }
    } else if (desired.equals(before)) {
      changeElements(desired, desired, changes, steps);
    } else {
      if (before == null) {
        before = new Ruleset(table);
        steps.add(change -> change.delete().create());
      }
      create(before, desired, contents, steps);
      changeElements(before, desired, changes, steps);
      replaceRules(before, desired, steps);
      deleteUnused(before, desired, steps);
    }
    applied = null;
    if (!steps.isEmpty()) {
      LOG.debug(
          "event=table-update table=\"{}\" steps={} rules-changed={}",
          table,
          steps.size(),
          !desired.equals(before));
      commit(steps);
    }
    applied = desired;
  }

  /** One transaction, unless it exceeds net.core.wmem_max in a user namespace. */
  private void commit(List<Consumer<TableChange>> steps) {
    TableChange change = new TableChange(table, flags);
    steps.forEach(step -> step.accept(change));
    try {
      connection.commit(change);
    } catch (LibcException e) {
      if (e.errno() != Errno.EMSGSIZE || steps.size() == 1) {
        throw e;
      }
      commit(steps.subList(0, steps.size() / 2));
      commit(steps.subList(steps.size() / 2, steps.size()));
    }
  }

  private static void create(
      Ruleset before, Ruleset desired, SetContents contents, List<Consumer<TableChange>> steps) {
    missing(desired.counters, before.counters)
        .forEach(name -> steps.add(change -> change.counter(name)));
    desired.chains.forEach(
        (name, chain) -> {
          Ruleset.Hook hook = chain.hook;
          if (!before.chains.containsKey(name)) {
            steps.add(
                hook == null
                    ? change -> change.chain(name)
                    : change -> change.hook(name, hook.number(), hook.priority(), hook.type()));
          }
        });
    // After the chains, which a verdict map refers to.
    for (NamedSet set : desired.sets.values()) {
      if (!before.sets.containsKey(set.name())) {
        steps.add(change -> change.declare(set));
        keys(contents.of(set.name()))
            .forEach(keys -> steps.add(change -> change.addElements(set.name(), keys)));
      }
    }
  }

  private static void changeElements(
      Ruleset before,
      Ruleset desired,
      Map<SetElement, Boolean> changes,
      List<Consumer<TableChange>> steps) {
    Map<String, List<SetElement>> added = new TreeMap<>();
    Map<String, List<SetElement>> removed = new TreeMap<>();
    changes.forEach(
        (element, present) -> {
          if (before.sets.containsKey(element.set()) && desired.sets.containsKey(element.set())) {
            (present ? added : removed)
                .computeIfAbsent(element.set(), _ -> new ArrayList<>())
                .add(element);
          }
        });
    removed.forEach(
        (set, all) ->
            keys(all).forEach(keys -> steps.add(change -> change.deleteElements(set, keys))));
    added.forEach(
        (set, all) ->
            keys(all).forEach(keys -> steps.add(change -> change.addElements(set, keys))));
  }

  /** Fills new chains before any packet can reach them, in case the transaction is split. */
  private static void replaceRules(
      Ruleset before, Ruleset desired, List<Consumer<TableChange>> steps) {
    List<Consumer<TableChange>> reachable = new ArrayList<>();
    desired.chains.forEach(
        (name, chain) -> {
          Ruleset.Chain old = before.chains.get(name);
          if (old == null && chain.hook == null) {
            chain.rules.forEach(rule -> steps.add(change -> change.append(name, rule)));
          } else if (old == null || !old.encoded.equals(chain.encoded)) {
            reachable.add(
                change -> {
                  change.flush(name);
                  chain.rules.forEach(rule -> change.append(name, rule));
                });
          }
        });
    steps.addAll(reachable);
  }

  private static void deleteUnused(
      Ruleset before, Ruleset desired, List<Consumer<TableChange>> steps) {
    List<String> chains = missing(before.chains.keySet(), desired.chains.keySet());
    chains.forEach(name -> steps.add(change -> change.flush(name)));
    chains.forEach(name -> steps.add(change -> change.deleteChain(name)));
    missing(before.sets.keySet(), desired.sets.keySet())
        .forEach(name -> steps.add(change -> change.deleteSet(name)));
    missing(before.counters, desired.counters)
        .forEach(name -> steps.add(change -> change.deleteCounter(name)));
  }

  private static List<String> missing(Set<String> names, Set<String> from) {
    return names.stream().filter(name -> !from.contains(name)).toList();
  }

  private static Stream<List<SetElement>> keys(Collection<SetElement> elements) {
    return elements.stream().gather(Gatherers.windowFixed(TableChange.MAX_ELEMENTS_A_MESSAGE));
  }
}
