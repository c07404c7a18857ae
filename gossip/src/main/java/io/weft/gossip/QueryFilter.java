package io.weft.gossip;

import io.weft.security.identity.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Selects the members that a query targets.
 *
 * @param nodes the target IDs; empty matches all
 * @param labels labels that a target must all have
 */
public record QueryFilter(SortedSet<NodeId> nodes, SortedMap<String, String> labels) {
  /** Matches every member. */
  public static final QueryFilter ALL = new QueryFilter(new TreeSet<>(), new TreeMap<>());

  /**
   * Copies both collections.
   *
   * @throws IllegalArgumentException if a label has no value
   */
  public QueryFilter {
    for (var label : labels.entrySet()) {
      // Deserialized requests can contain nulls despite the declared types.
      if ((Object) label.getKey() == null || (Object) label.getValue() == null) {
        throw new IllegalArgumentException(
            "filter label '" + label.getKey() + "' has no value; set one or omit the label");
      }
    }
    nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
    labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
  }
}
