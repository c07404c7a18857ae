package io.weft.vxlan.testing;

import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.Nftables;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableEditor;
import io.weft.linux.nftables.TableListing;
import io.weft.linux.nftables.TableState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * nf_tables in memory. It stores rules but does not run them, and a commit fails only when told to.
 */
public final class ModelNftables implements Nftables {
  private final Map<Table, Stored> tables = new LinkedHashMap<>();
  private final Map<Table, Drift> drift = new LinkedHashMap<>();
  private long generation;
  private boolean rejecting;

  /** The number of transactions so far. */
  public long generation() {
    return generation;
  }

  /** Makes commits fail, as in a kernel that is out of memory. */
  public void reject(boolean all) {
    rejecting = all;
  }

  /** Commits as another program would. */
  public void tamper(Table table, Consumer<TableEditor> edits) {
    commit(table, false, edits);
    drift.put(table, Drift.MODIFIED);
  }

  void resync() {
    tables.keySet().forEach(table -> drift.putIfAbsent(table, Drift.UNKNOWN));
  }

  public boolean contains(Table table, SetElement key) {
    return lookup(table, key).isPresent();
  }

  /** The comments of a chain's rules. */
  public List<String> labels(Table table, String chain) {
    return existing(existing(tables.get(table)).chains.get(chain)).labels();
  }

  /** Looks up a set element by its key, as the kernel would. */
  public Optional<SetElement> lookup(Table table, SetElement key) {
    return Optional.ofNullable(tables.get(table))
        .map(stored -> stored.sets.get(key.set()))
        .map(set -> set.get(key.key()));
  }

  @Override
  public void commit(Table table, boolean owned, Consumer<TableEditor> edits) {
    if (rejecting) {
      throw new LibcException("nf_tables", Errno.ENOBUFS);
    }
    generation++;
    edits.accept(tables.computeIfAbsent(table, _ -> new Stored()).create());
  }

  @Override
  public Optional<TableListing> list(Table table) {
    return Optional.ofNullable(tables.get(table))
        .filter(stored -> stored.exists)
        .map(stored ->
            new TableListing(
                true,
                new TreeMap<>(stored.chains),
                new TreeSet<>(stored.sets.keySet()),
                new TreeSet<>(stored.counters)));
  }

  @Override
  public TableState state(Table table) {
    List<String> labels =
        list(table).stream()
            .flatMap(found -> found.chains().values().stream())
            .flatMap(chain -> chain.labels().stream())
            .toList();
    return labels.isEmpty() ? TableState.NONE : new TableState(labels.toString(), labels);
  }

  @Override
  public Set<SetElement> elements(Table table, Predicate<String> sets) {
    return Optional.ofNullable(tables.get(table)).stream()
        .flatMap(stored -> stored.sets.entrySet().stream())
        .filter(set -> sets.test(set.getKey()))
        .flatMap(set -> set.getValue().values().stream())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  @Override
  public Drift takeDrift(Table table) {
    return Objects.requireNonNullElse(drift.remove(table), Drift.NONE);
  }

  @Override
  public void forget(Table table) {
    drift.remove(table);
  }

  /** An edit of a missing object is a bug in the caller. */
  private static <T> T existing(@Nullable T object) {
    return Objects.requireNonNull(object, "no such nftables object");
  }

  private static final class Stored implements TableEditor {
    final Map<String, TableListing.Chain> chains = new LinkedHashMap<>();
    final Map<String, Map<String, SetElement>> sets = new LinkedHashMap<>();
    final Set<String> counters = new LinkedHashSet<>();
    boolean exists;

    @Override
    public TableEditor create() {
      exists = true;
      return this;
    }

    @Override
    public TableEditor delete() {
      exists = false;
      chains.clear();
      sets.clear();
      counters.clear();
      return this;
    }

    @Override
    public TableEditor flush() {
      chains.keySet().forEach(this::flush);
      return this;
    }

    @Override
    public void flush(String chain) {
      existing(chains.get(chain)).labels().clear();
    }

    @Override
    public void addChain(String name, Ruleset.@Nullable Hook hook) {
      chains.putIfAbsent(name, new TableListing.Chain(hook, new ArrayList<>()));
    }

    @Override
    public void deleteChain(String name) {
      existing(chains.remove(name));
    }

    @Override
    public void append(String chain, Ruleset.Rule rule) {
      existing(chains.get(chain)).labels().add(rule.comment());
    }

    @Override
    public void declare(NamedSet set) {
      sets.putIfAbsent(set.name(), new LinkedHashMap<>());
    }

    @Override
    public void deleteSet(String name) {
      existing(sets.remove(name));
    }

    @Override
    public void addElements(String set, List<SetElement> added) {
      added.forEach(element -> existing(sets.get(set)).putIfAbsent(element.key(), element));
    }

    @Override
    public void deleteElements(String set, List<SetElement> deleted) {
      deleted.forEach(element -> existing(existing(sets.get(set)).remove(element.key())));
    }

    @Override
    public void counter(String name) {
      counters.add(name);
    }

    @Override
    public void deleteCounter(String name) {
      counters.remove(name);
    }
  }
}
