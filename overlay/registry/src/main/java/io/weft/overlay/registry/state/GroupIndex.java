package io.weft.overlay.registry.state;

import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import io.weft.collect.PersistentMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A secondary index of one of the registry's maps. Each lookup first catches up with the map's
 * changes, so commands, rollbacks and snapshots need not maintain it.
 */
public final class GroupIndex<G extends Comparable<G>, K extends Comparable<K>, V> {
  private final Supplier<PersistentMap<K, V>> source;
  private final Function<V, List<G>> groupsOf;
  private final Table<G, K, V> rows = TreeBasedTable.create();
  private PersistentMap<K, V> indexed = PersistentMap.empty();
  Consumer<G> onFilled = _ -> {};
  Consumer<G> onEmptied = _ -> {};

  GroupIndex(Supplier<PersistentMap<K, V>> source, Function<V, List<G>> groupsOf) {
    this.source = source;
    this.groupsOf = groupsOf;
  }

  /** The group's values, in the order of their keys. */
  public List<V> get(G group) {
    source.get().diff(indexed, this::update);
    indexed = source.get();
    return List.copyOf(rows.row(group).values());
  }

  private void update(K key, @Nullable V before, @Nullable V after) {
    for (G group : before == null ? List.<G>of() : groupsOf.apply(before)) {
      if (rows.remove(group, key) != null && !rows.containsRow(group)) {
        onEmptied.accept(group);
      }
    }
    for (G group : after == null ? List.<G>of() : groupsOf.apply(after)) {
      rows.put(group, key, Objects.requireNonNull(after));
      onFilled.accept(group);
    }
  }
}
