package io.weft.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.vxlan.manager.ReconcileDepth;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PassScheduleTest {
  private static final long MILLI = 1_000_000;
  private final PassSchedule schedule = new PassSchedule(0);

  @Test
  void anIdleHostRunsGuardsBetweenItsFewPasses() {
    int guards = 0;
    List<ReconcileDepth> passes = new ArrayList<>();
    while (schedule.nextPassNanos() <= 60_000 * MILLI) {
      long now = schedule.nextPassNanos();
      guards += schedule.takeGuard(now) ? 1 : 0;
      Optional.ofNullable(schedule.take(now, false)).ifPresent(passes::add);
      schedule.finished(now, false, false);
    }
    assertThat(guards).isEqualTo(40);
    assertThat(passes)
        .containsExactly(
            ReconcileDepth.DRIFT,
            ReconcileDepth.DRIFT,
            ReconcileDepth.DRIFT,
            ReconcileDepth.RESYNC);
  }

  @Test
  void aStormOfPlansAndNotificationsNeitherStarvesNorFloodsTheDriftCheck() {
    List<Long> checks = new ArrayList<>();
    for (long millis = 0; millis < 4_000; millis += 10) {
      schedule.notified(millis * MILLI, ReconcileDepth.DRIFT);
      if (schedule.take(millis * MILLI, true) == ReconcileDepth.DRIFT) {
        checks.add(millis);
      }
      schedule.finished(millis * MILLI, false, true);
    }
    assertThat(checks).containsExactly(1_250L, 2_500L, 3_750L);
  }

  @Test
  void aNotificationDuringAPassCausesAnother() {
    schedule.notified(5_000 * MILLI, ReconcileDepth.DRIFT);
    assertThat(schedule.take(5_000 * MILLI, false)).isEqualTo(ReconcileDepth.DRIFT);
    schedule.notified(5_001 * MILLI, ReconcileDepth.DRIFT);
    schedule.finished(5_002 * MILLI, false, false);
    assertThat(schedule.takeGuard(5_002 * MILLI)).isTrue();
    assertThat(schedule.nextPassNanos()).isEqualTo(6_000 * MILLI);
  }

  @Test
  void aFailureIsRetriedByTheTimerAndNotByItsOwnNotifications() {
    schedule.finished(0, true, false);
    schedule.notified(MILLI, ReconcileDepth.CHANGES);
    assertThat(schedule.take(MILLI, false)).isNull();
    assertThat(schedule.take(1_000 * MILLI, false)).isEqualTo(ReconcileDepth.DRIFT);
  }
}
