package io.weft.security.keyring;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplayFilterTest {
  @PropertyTest(tries = 300)
  void agreesWithASetOfAllThatWasSeen(Inputs inputs) {
    List<Long> counters = inputs.get("counters", Gen.longs(0, 2000).lists(0, 300));
    ReplayFilter filter = new ReplayFilter();
    Set<Long> seen = new HashSet<>();
    long newest = -1;
    for (long counter : counters) {
      boolean tooOld = counter <= newest - ReplayFilter.WINDOW;
      assertThat(filter.accept(counter)).isEqualTo(!tooOld && seen.add(counter));
      newest = Math.max(newest, counter);
    }
  }

  /** The largest counter must not overflow the window. */
  @Test
  void bearsTheLastCounterThereIs() {
    ReplayFilter filter = new ReplayFilter();
    assertThat(filter.accept(3)).isTrue();
    assertThat(filter.accept(Long.MAX_VALUE)).isTrue();
    assertThat(filter.accept(Long.MAX_VALUE)).isFalse();
    assertThat(filter.accept(Long.MAX_VALUE - 1)).isTrue();
    assertThat(filter.accept(3)).isFalse();
  }
}
