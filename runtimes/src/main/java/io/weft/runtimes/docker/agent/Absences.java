package io.weft.runtimes.docker.agent;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tracks how long items have been missing across a controller's passes. */
public final class Absences<K> {
  private final long graceNanos;
  private final Map<K, Long> sinceNanos = new HashMap<>();

  public Absences(Duration grace) {
    this.graceNanos = grace.toNanos();
  }

  /** Returns the items that have been missing for the whole grace period. */
  public List<K> overdue(List<K> missing) {
    long now = System.nanoTime();
    sinceNanos.keySet().retainAll(Set.copyOf(missing));
    return missing.stream()
        .filter(key -> now - sinceNanos.computeIfAbsent(key, _ -> now) >= graceNanos)
        .toList();
  }
}
