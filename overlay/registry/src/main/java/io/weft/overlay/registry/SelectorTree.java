package io.weft.overlay.registry;

import io.weft.collect.PersistentMap;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable trie of selectors, keyed by the labels that they require. A lookup visits only the
 * branches whose labels the endpoint has.
 */
record SelectorTree(
    PersistentMap<String, SelectorTree> children, PersistentMap<String, LabelSelector> selectors) {
  static final SelectorTree EMPTY = new SelectorTree(PersistentMap.empty(), PersistentMap.empty());
  private static final int MAX_DEPTH = 8;

  SelectorTree with(String id, LabelSelector selector, boolean present) {
    SelectorTree tree = this;
    for (List<String> path : paths(selector)) {
      tree = tree.put(path, id, present ? selector : null);
    }
    return tree;
  }

  /** A superset of the selectors that match the labels or any subset of them, by ID. */
  SortedMap<String, LabelSelector> candidates(Map<String, String> labels) {
    SortedMap<String, LabelSelector> found = new TreeMap<>();
    collect(terms(labels).toList(), found);
    return found;
  }

  private void collect(List<String> terms, Map<String, LabelSelector> found) {
    found.putAll(selectors);
    for (String term : terms) {
      SelectorTree child = children.get(term);
      if (child != null) {
        child.collect(terms, found);
      }
    }
  }

  private SelectorTree put(List<String> path, String id, @Nullable LabelSelector selector) {
    if (path.isEmpty()) {
      return new SelectorTree(children, selectors.with(id, selector));
    }
    SelectorTree child =
        children
            .getOrDefault(path.getFirst(), EMPTY)
            .put(path.subList(1, path.size()), id, selector);
    return new SelectorTree(
        children.with(path.getFirst(), child.equals(EMPTY) ? null : child), selectors);
  }

  /**
   * A selector's paths in the trie: its labels, followed by each value of its narrowest In
   * expression.
   */
  private static List<List<String>> paths(LabelSelector selector) {
    List<String> stem = terms(selector.labels()).limit(MAX_DEPTH).toList();
    return selector.expressions().stream()
        .filter(e -> e.operator() == LabelSelector.Operator.IN)
        .min(Comparator.comparingInt(e -> e.values().size()))
        .map(e ->
            e.values().stream()
                .map(value -> Stream.concat(stem.stream(), terms(Map.of(e.key(), value))).toList())
                .toList())
        .orElse(List.of(stem));
  }

  private static Stream<String> terms(Map<String, String> labels) {
    return labels.entrySet().stream().map(l -> l.getKey() + "=" + l.getValue()).distinct();
  }
}
