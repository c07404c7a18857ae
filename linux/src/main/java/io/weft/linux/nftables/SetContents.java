package io.weft.linux.nftables;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The desired elements of named sets. They are reference-counted, as several endpoints can need
 * one.
 */
public final class SetContents {
  private final NavigableMap<String, Map<SetElement, Integer>> sets = new TreeMap<>();
  private Map<SetElement, Boolean> changes = new LinkedHashMap<>();

  /** Adds a reference to an element. */
  public void add(SetElement element) {
    if (sets.computeIfAbsent(element.set(), _ -> new HashMap<>()).merge(element, 1, Integer::sum)
        == 1) {
      changed(element, true);
    }
  }

  /** Removes a reference that was added. */
  public void remove(SetElement element) {
    Map<SetElement, Integer> set = Objects.requireNonNull(sets.get(element.set()));
    if (set.computeIfPresent(element, (_, count) -> count == 1 ? null : count - 1) == null) {
      changed(element, false);
      if (set.isEmpty()) {
        sets.remove(element.set());
      }
    }
  }

  private void changed(SetElement element, boolean present) {
    if (changes.remove(element) == null) {
      changes.put(element, present);
    }
  }

  /** The elements of a set. */
  public Set<SetElement> of(String set) {
    return Collections.unmodifiableSet(sets.getOrDefault(set, Map.of()).keySet());
  }

  /** The names of the non-empty sets that start with a prefix. */
  public List<String> names(String prefix) {
    return List.copyOf(sets.subMap(prefix, prefix + Character.MAX_VALUE).keySet());
  }

  /** The elements added (true) and removed (false) since the last call. */
  public Map<SetElement, Boolean> takeChanges() {
    Map<SetElement, Boolean> taken = changes;
    changes = new LinkedHashMap<>();
    return taken;
  }
}
