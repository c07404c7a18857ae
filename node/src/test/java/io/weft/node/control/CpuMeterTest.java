package io.weft.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.HostInput.CpuUsage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CpuMeterTest {
  private static final long MS = 1_000_000;

  private final CpuMeter meter = new CpuMeter(0);

  @Test
  void sleepThatTheSchedulerReportsAsDelayDoesNotCount() {
    meter.worked(0, MS);
    meter.wokeLate(499 * MS, 500 * MS);
    assertThat(meter.sample(500 * MS, new CpuUsage(MS, 499 * MS), 0).waitNanos()).isEqualTo(2 * MS);
  }

  @Test
  void aLateInputCountsOnlyAsFarAsTheSchedulerConfirmsIt() {
    meter.inputWaited(0, 100 * MS);
    assertThat(meter.sample(500 * MS, new CpuUsage(MS, 10 * MS), 0).waitNanos()).isEqualTo(10 * MS);
  }

  @Test
  void aLongWaitCountsInFullOnlyIfItRepeats() {
    meter.wokeLate(0, 900 * MS);
    assertThat(meter.sample(900 * MS, new CpuUsage(MS, 900 * MS), 0).waitNanos())
        .isEqualTo(150 * MS);
    meter.worked(900 * MS, 1_900 * MS);
    assertThat(meter.sample(1_900 * MS, new CpuUsage(2 * MS, 1_899 * MS), 0).waitNanos())
        .isEqualTo(999 * MS);
    meter.wokeLate(5_000 * MS, 9_000 * MS);
    assertThat(meter.sample(9_000 * MS, new CpuUsage(3 * MS, 5_899 * MS), 0).waitNanos())
        .isEqualTo(150 * MS);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 50, 500})
  void stolenTimeIsWaitingWhateverRunTimeTheKernelReports(long runMillis) {
    workForHalfASecond();
    assertThat(meter.sample(500 * MS, new CpuUsage(runMillis * MS, 0), 450 * MS))
        .isEqualTo(new CpuUsage(50 * MS, 450 * MS));
  }

  @Test
  void aSlowDiskIsNotStarvation() {
    workForHalfASecond();
    assertThat(meter.sample(500 * MS, new CpuUsage(4 * MS, 0), 100 * MS).waitNanos()).isEqualTo(MS);
  }

  @Test
  void eachSampleHasItsOwnLongestQueueDelay() {
    meter.dequeued(0, 300 * MS);
    meter.dequeued(350 * MS, 400 * MS);
    assertThat(meter.sample(500 * MS, new CpuUsage(MS, 0), 0).delayNanos()).isEqualTo(300 * MS);
    assertThat(meter.sample(1_000 * MS, new CpuUsage(MS, 0), 0).delayNanos()).isZero();
  }

  private void workForHalfASecond() {
    for (long i = 0; i < 5; i++) {
      meter.worked(i * 100 * MS, (i + 1) * 100 * MS);
    }
  }
}
