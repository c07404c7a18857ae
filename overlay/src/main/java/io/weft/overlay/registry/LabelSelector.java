package io.weft.overlay.registry;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The endpoints that have all of these labels; with none, all endpoints. */
public record LabelSelector(SortedMap<String, String> labels) {
  /** Copies the labels. */
  public LabelSelector {
    labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
  }

  /** Whether an endpoint with these labels is among them. */
  public boolean matches(Map<String, String> of) {
    return of.entrySet().containsAll(labels.entrySet());
  }
}
