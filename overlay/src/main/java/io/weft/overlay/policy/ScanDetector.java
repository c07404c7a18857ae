package io.weft.overlay.policy;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.TreeSet;

/** Recognizes a port scan: one source that is denied on many different ports or addresses. */
public final class ScanDetector {
  /** Distinct targets that make a scan. */
  public static final int TARGETS = 20;

  /** The window in which targets are counted. A source is reported at most once per window. */
  public static final Duration WINDOW = Duration.ofMinutes(1);

  private static final int MAX_SOURCES = 4_096;

  private record Attempts(long sinceNanos, Set<String> targets) {}

  private final LinkedHashMap<String, Attempts> bySource = new LinkedHashMap<>();

  /** Records a denied attempt, and returns whether it completes a scan. */
  public boolean denied(long nowNanos, String source, String target) {
    while (!bySource.isEmpty()
        && (bySource.size() > MAX_SOURCES
            || nowNanos - bySource.firstEntry().getValue().sinceNanos() >= WINDOW.toNanos())) {
      bySource.pollFirstEntry();
    }
    Set<String> targets =
        bySource.computeIfAbsent(source, _ -> new Attempts(nowNanos, new TreeSet<>())).targets();
    return targets.size() < TARGETS && targets.add(target) && targets.size() == TARGETS;
  }
}
