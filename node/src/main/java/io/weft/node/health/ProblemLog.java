package io.weft.node.health;

import io.weft.node.api.Json;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.health.ClusterProblems;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Logs each kind of problem once when it begins and once when it ends. It must show in two checks
 * in a row, so that a start or an election logs nothing. Every new host starts without the
 * registry, so that problem is logged only once the join is overdue.
 */
final class ProblemLog {
  private record Kind(String code, String level) {}

  private final Logger log;
  private final Set<Kind> logged = new LinkedHashSet<>();
  private Set<Kind> previous = Set.of();

  ProblemLog(Logger log) {
    this.log = log;
  }

  void update(long uptimeMillis, List<Problem> problems) {
    Set<Kind> current = new HashSet<>();
    for (Problem problem : problems) {
      Kind kind = new Kind(problem.code(), Health.level(problem));
      current.add(kind);
      boolean joining =
          kind.code().equals(ClusterProblems.NOT_SYNCHRONIZED)
              && uptimeMillis < ClusterProblems.JOIN_GRACE_MILLIS;
      if (!joining && previous.contains(kind) && logged.add(kind)) {
        log.warn(
            "event=problem code={} level={} cause={} remedy={}",
            kind.code(),
            kind.level(),
            Json.line(problem.message()),
            Json.line(problem.remedy()));
      }
    }
    for (Kind kind : logged) {
      if (!current.contains(kind)) {
        log.info("event=problem-resolved code={} level={}", kind.code(), kind.level());
      }
    }
    logged.retainAll(current);
    previous = current;
  }
}
