package io.weft.linux.nftables;

import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one table equal to a {@link Ruleset}. It sends only the chains and elements that differ. On
 * first use, after a failure and after drift, it rewrites the table in place.
 */
public final class TableReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(TableReconciler.class);

  private final Nftables nftables;
  private final Table table;
  private final boolean owned;
  private final Ruleset absent;
  private final SetContents noElements = new SetContents();
  private Ruleset rendered;
  private @Nullable Object renderedFrom;
  private boolean damaged;

  /** The last ruleset applied; null while the kernel's state is unknown. */
  private @Nullable Ruleset applied;

  public TableReconciler(Nftables nftables, Table table) {
    this(nftables, table, false);
  }

  /** See {@link Nftables#commit} for {@code owned}. */
  public TableReconciler(Nftables nftables, Table table, boolean owned) {
    this.nftables = nftables;
    this.table = table;
    this.owned = owned;
    absent = new Ruleset(table);
    rendered = absent;
  }

  /** Deletes the table if it exists. */
  public void remove() {
    apply(absent);
  }

  /**
   * Applies rules that depend only on an immutable {@code input}, and renders them when it changes.
   */
  public boolean apply(Object input, Consumer<Ruleset> render) {
    return apply(input, render, noElements);
  }

  /** Also applies the changes of the sets' contents. */
  public boolean apply(Object input, Consumer<Ruleset> render, SetContents contents) {
    if (!input.equals(renderedFrom)) {
      Ruleset rules = new Ruleset(table);
      render.accept(rules);
      rendered = rules;
      renderedFrom = input;
    }
    return apply(rendered, contents, contents.takeChanges());
  }

  public boolean apply(Ruleset desired) {
    return apply(desired, noElements, Map.of());
  }

  /**
   * Applies a ruleset; one without chains deletes the table. Sets that it does not use are ignored.
   *
   * @param changes what has changed in {@code contents} since the last call, even if that failed
   * @return whether it repaired someone else's change
   */
  public boolean apply(Ruleset desired, SetContents contents, Map<SetElement, Boolean> changes) {
    try {
      return reconcile(desired, contents, changes);
    } catch (LibcException e) {
      if (e.errno() == Errno.EPROTONOSUPPORT && desired.chains.isEmpty()) {
        return false; // a kernel without netfilter has no tables
      }
      throw e;
    }
  }

  private boolean reconcile(
      Ruleset desired, SetContents contents, Map<SetElement, Boolean> changes) {
    Ruleset before = applied;
    applied = null;
    Nftables.Drift drift = owned ? Nftables.Drift.NONE : nftables.takeDrift(table);
    if (before != null) {
      // A dump can skip elements while the kernel resizes a set, so a mismatch is checked again.
      damaged =
          drift == Nftables.Drift.MODIFIED
              || (drift == Nftables.Drift.UNKNOWN
                  && Stream.of(before, before)
                      .noneMatch(rules -> isInstalled(rules, contents, changes)));
    }
    if (desired.chains.isEmpty()) {
      if ((before == null || damaged)
          ? nftables.list(table).isPresent()
          : !before.chains.isEmpty()) {
        commit(List.of(TableEditor::delete));
      }
    } else if (before == null || damaged) {
      rewrite(desired, contents);
    } else {
      update(before, desired, contents, changes, new ArrayList<>());
    }
    applied = desired;
    boolean repaired = damaged && !desired.chains.isEmpty();
    damaged = false;
    return repaired;
  }

  /**
   * Applies tables that share their elements, in order. It tries them all, since one that was
   * skipped would miss the changes.
   */
  public static boolean applyAll(
      List<Map.Entry<TableReconciler, Ruleset>> tables, SetContents contents) {
    return applyAll(tables, contents, contents.takeChanges());
  }

  /** For a caller that has taken the changes itself. */
  public static boolean applyAll(
      List<Map.Entry<TableReconciler, Ruleset>> tables,
      SetContents contents,
      Map<SetElement, Boolean> changes) {
    boolean repaired = false;
    RuntimeException failure = null;
    for (var table : tables) {
      try {
        repaired |= table.getKey().apply(table.getValue(), contents, changes);
      } catch (RuntimeException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
    return repaired;
  }

  private boolean isInstalled(
      Ruleset rules, SetContents contents, Map<SetElement, Boolean> pending) {
    Optional<TableListing> found = nftables.list(table);
    if (found.isEmpty() || !found.get().equals(rules.listing())) {
      return found.isEmpty() && rules.chains.isEmpty();
    }
    List<NamedSet> managed =
        rules.sets.values().stream().filter(set -> set.timeoutMillis() == 0).toList();
    Set<String> names = new HashSet<>();
    managed.forEach(set -> names.add(SharedSets.stored(set).name()));
    return installed(managed, contents, pending).equals(nftables.elements(table, names::contains));
  }

  /** The elements that the kernel has for these sets, while changes are pending. */
  private static Set<SetElement> installed(
      List<NamedSet> sets, SetContents contents, Map<SetElement, Boolean> pending) {
    Map<String, NamedSet> byName = new HashMap<>();
    Set<SetElement> elements = new LinkedHashSet<>();
    for (NamedSet set : sets) {
      byName.put(set.name(), set);
      contents.of(set.name()).forEach(element -> elements.add(SharedSets.stored(set, element)));
    }
    pending.forEach((element, added) -> {
      NamedSet set = byName.get(element.set());
      if (set != null && added) {
        elements.remove(SharedSets.stored(set, element));
      } else if (set != null) {
        elements.add(SharedSets.stored(set, element));
      }
    });
    return elements;
  }

  private void rewrite(Ruleset desired, SetContents contents) {
    TableListing found = owned ? null : nftables.list(table).orElse(null);
    if (found != null && found.active()) {
      try {
        adopt(found, desired, contents);
        return;
      } catch (LibcException e) {
        // An object may have the right name and the wrong type.
        LOG.debug("event=table-not-adopted table=\"{}\" cause=\"{}\"", table, e.getMessage());
      }
    }
    List<Consumer<TableEditor>> steps = new ArrayList<>();
    if (owned || found != null) {
      steps.add(change -> change.delete().create());
    }
    update(absent, desired, contents, Map.of(), steps);
  }

  /**
   * Rewrites an existing table in place. Keeps base chains, since a packet could pass a new one
   * before the commit and the old one after it. Counters stay too, and so do the sets that rules
   * fill and the preserved chains, unless they may have been tampered with.
   */
  private void adopt(TableListing found, Ruleset desired, SetContents contents) {
    List<Consumer<TableEditor>> steps = new ArrayList<>();
    Ruleset kept = new Ruleset(table);
    Map<String, TableListing.Chain> expected = desired.listing().chains();
    List<String> preserved =
        desired.preserved.stream().filter(found.chains()::containsKey).toList();
    boolean intact =
        !damaged
            && preserved.stream()
                .allMatch(name -> Objects.equals(expected.get(name), found.chains().get(name)));
    if (intact && !preserved.isEmpty()) {
      preserved.forEach(name -> kept.chains.put(name, desired.chains.get(name)));
      missing(found.chains().keySet(), kept.chains.keySet())
          .forEach(name -> steps.add(change -> change.flush(name)));
    } else {
      steps.add(TableEditor::flush);
    }
    kept.counters.addAll(found.counters());
    for (String name : found.sets()) {
      NamedSet set = desired.sets.get(name);
      if (set != null && set.timeoutMillis() > 0 && intact) {
        kept.declare(set);
        steps.add(change -> change.declare(set));
      } else {
        steps.add(change -> change.deleteSet(name));
      }
    }
    found
        .chains()
        .forEach((name, chain) -> {
          Ruleset.Chain wanted = desired.chains.get(name);
          if (wanted != null && wanted.hook() != null && wanted.hook().equals(chain.hook())) {
            kept.chains.put(name, new Ruleset.Chain(chain.hook()));
          } else if (wanted == null || !Objects.equals(wanted.hook(), chain.hook())) {
            steps.add(change -> change.deleteChain(name));
          }
        });
    update(kept, desired, contents, Map.of(), steps);
  }

  private void update(
      Ruleset before,
      Ruleset desired,
      SetContents contents,
      Map<SetElement, Boolean> changes,
      List<Consumer<TableEditor>> steps) {
    if (desired.equals(before)) {
      changeElements(before, desired, changes, steps);
    } else {
      create(before, desired, contents, steps);
      changeElements(before, desired, changes, steps);
      replaceRules(before, desired, steps);
      deleteUnused(before, desired, contents, changes, steps);
    }
    if (!steps.isEmpty()) {
      LOG.debug(
          "event=table-update table=\"{}\" steps={} rules-changed={}",
          table,
          steps.size(),
          !desired.equals(before));
      commit(steps);
    }
  }

  /**
   * Commits the steps in one transaction, unless that exceeds net.core.wmem_max in a user
   * namespace.
   */
  private void commit(List<Consumer<TableEditor>> steps) {
    try {
      nftables.commit(table, owned, change -> steps.forEach(step -> step.accept(change)));
    } catch (LibcException e) {
      if (e.errno() != Errno.EMSGSIZE || steps.size() == 1) {
        throw e;
      }
      commit(steps.subList(0, steps.size() / 2));
      commit(steps.subList(steps.size() / 2, steps.size()));
    }
  }

  private static void create(
      Ruleset before, Ruleset desired, SetContents contents, List<Consumer<TableEditor>> steps) {
    missing(desired.counters, before.counters)
        .forEach(name -> steps.add(change -> change.counter(name)));
    desired.chains.forEach((name, chain) -> {
      if (!before.chains.containsKey(name)) {
        steps.add(change -> change.addChain(name, chain.hook()));
      }
    });
    // After the chains, which a verdict map refers to.
    List<NamedSet> added = missingSets(desired, before);
    Set<String> declared = added.isEmpty() ? new HashSet<>() : before.storedSets();
    for (NamedSet set : added) {
      NamedSet stored = SharedSets.stored(set);
      if (declared.add(stored.name())) {
        steps.add(change -> change.declare(stored));
      }
    }
    inMessages(installed(added, contents, Map.of()))
        .forEach(keys -> steps.add(change -> change.addElements(keys.getFirst().set(), keys)));
  }

  private static void changeElements(
      Ruleset before,
      Ruleset desired,
      Map<SetElement, Boolean> changes,
      List<Consumer<TableEditor>> steps) {
    List<SetElement> added = new ArrayList<>();
    List<SetElement> removed = new ArrayList<>();
    changes.forEach((element, present) -> {
      NamedSet set = before.sets.get(element.set());
      // A verdict map that goes is emptied first, since its elements keep their chains in use.
      if (set != null
          && (desired.sets.containsKey(set.name()) || (set.isVerdictMap() && !present))) {
        (present ? added : removed).add(SharedSets.stored(set, element));
      }
    });
    inMessages(removed)
        .forEach(keys -> steps.add(change -> change.deleteElements(keys.getFirst().set(), keys)));
    inMessages(added)
        .forEach(keys -> steps.add(change -> change.addElements(keys.getFirst().set(), keys)));
  }

  /** Fills new chains before any packet can reach them, in case the transaction is split. */
  private static void replaceRules(
      Ruleset before, Ruleset desired, List<Consumer<TableEditor>> steps) {
    List<Consumer<TableEditor>> reachable = new ArrayList<>();
    desired.chains.forEach((name, chain) -> {
      Ruleset.Chain old = before.chains.get(name);
      if (old == null && chain.hook() == null) {
        chain.rules().forEach(rule -> steps.add(change -> change.append(name, rule)));
      } else if (old == null || !old.equals(chain)) {
        reachable.add(change -> {
          change.flush(name);
          chain.rules().forEach(rule -> change.append(name, rule));
        });
      }
    });
    steps.addAll(reachable);
  }

  private static void deleteUnused(
      Ruleset before,
      Ruleset desired,
      SetContents contents,
      Map<SetElement, Boolean> changes,
      List<Consumer<TableEditor>> steps) {
    List<String> chains = missing(before.chains.keySet(), desired.chains.keySet());
    chains.forEach(name -> steps.add(change -> change.flush(name)));
    chains.forEach(name -> steps.add(change -> change.deleteChain(name)));
    List<NamedSet> gone = missingSets(before, desired);
    if (!gone.isEmpty()) {
      Set<String> kept = desired.storedSets();
      missing(before.storedSets(), kept)
          .forEach(name -> steps.add(change -> change.deleteSet(name)));
      List<NamedSet> shared =
          gone.stream().filter(set -> kept.contains(SharedSets.stored(set).name())).toList();
      inMessages(installed(shared, contents, changes))
          .forEach(keys -> steps.add(change -> change.deleteElements(keys.getFirst().set(), keys)));
    }
    missing(before.counters, desired.counters)
        .forEach(name -> steps.add(change -> change.deleteCounter(name)));
  }

  private static List<String> missing(Set<String> names, Set<String> from) {
    return names.stream().filter(name -> !from.contains(name)).toList();
  }

  private static List<NamedSet> missingSets(Ruleset rules, Ruleset from) {
    return rules.sets.values().stream().filter(set -> !from.sets.containsKey(set.name())).toList();
  }

  /** Splits elements into lists that have one set, and fit in a message. */
  private static Stream<List<SetElement>> inMessages(Collection<SetElement> elements) {
    return elements.stream()
        .collect(Collectors.groupingBy(SetElement::set, TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .flatMap(
            set -> set.stream().gather(Gatherers.windowFixed(TableChange.MAX_ELEMENTS_A_MESSAGE)));
  }
}
