package io.weft.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.Problem;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

final class ProblemLogTest {
  private final Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
  private final ProblemLog log = new ProblemLog(new SubstituteLogger("weft", events, false));

  private void report(String code, long... seconds) {
    for (long second : seconds) {
      log.update(second * 1_000, List.of(Problem.fail(code, "cause", "remedy")));
    }
  }

  private List<String> logged() {
    return events.stream().map(e -> e.getLevel() + " " + e.getArgumentArray()[0]).toList();
  }

  @Test
  void aLastingProblemIsLoggedWhenItBeginsAndEnds() {
    report("isolated", 3);
    report("no-quorum", 6, 9, 12);
    log.update(15_000, List.of());

    assertThat(logged()).containsExactly("WARN no-quorum", "INFO no-quorum");
  }

  @Test
  void aMissingRegistryIsLoggedOnlyOnceTheJoinIsOverdue() {
    report("not-synchronized", 3, 6, 27);
    assertThat(logged()).isEmpty();

    report("not-synchronized", 30);
    assertThat(logged()).containsExactly("WARN not-synchronized");
  }
}
