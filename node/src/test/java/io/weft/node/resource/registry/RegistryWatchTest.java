package io.weft.node.resource.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.RegistryUpdate;
import io.weft.overlay.registry.RegistryChange;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What is told of the registry's changes to whom. */
final class RegistryWatchTest {
  private final RegistryWatch watch = new RegistryWatch();

  private static RegistryUpdate update(long index, int changes) {
    return new RegistryUpdate(
        index,
        1_000,
        false,
        Collections.nCopies(changes, new RegistryChange.NetworkGone("n" + index)));
  }

  private static RegistryUpdate reset(long index) {
    return new RegistryUpdate(index, 1_000, true, List.of());
  }

  @Test
  void watchReturnsTheUpdatesAfterItsIndex() {
    watch.add(reset(10));
    watch.add(update(12, 1));
    watch.add(update(13, 0));
    watch.add(update(17, 1));
    assertThat(watch.after(10)).hasValue(List.of(update(12, 1), update(17, 1)));
    assertThat(watch.after(13)).hasValue(List.of(update(17, 1)));
    assertThat(watch.after(17)).hasValue(List.of());
    assertThat(watch.after(99)).as("further on than this host").hasValue(List.of());
  }

  @Test
  void watchBehindTheHistoryGetsASnapshot() {
    watch.add(reset(10));
    assertThat(watch.after(0)).isEmpty();
    assertThat(watch.after(9)).isEmpty();
    for (int i = 10; i < 10 + RegistryWatch.MAX_KEPT; i++) {
      watch.add(update(i + 1, 1));
    }
    assertThat(watch.after(10).orElseThrow()).hasSize(RegistryWatch.MAX_KEPT);
    watch.add(update(11 + RegistryWatch.MAX_KEPT, 1));
    assertThat(watch.after(10)).isEmpty();
    assertThat(watch.after(11).orElseThrow()).hasSize(RegistryWatch.MAX_KEPT);
    watch.add(reset(9_000));
    assertThat(watch.after(8_999)).as("what came between is not known").isEmpty();
  }

  @Test
  void largeEntriesDriveOutOlderOnesButNotThemselves() {
    watch.add(reset(1));
    watch.add(update(2, 10));
    watch.add(update(3, RegistryWatch.MAX_KEPT_CHANGES + 1));
    assertThat(watch.after(1)).isEmpty();
    assertThat(watch.after(2).orElseThrow()).hasSize(1);
  }

  @Test
  void onlyARealChangeWakesAWaitingWatch() throws Exception {
    watch.add(reset(1));
    CompletableFuture<Void> woken =
        CompletableFuture.runAsync(() -> {
          try {
            watch.await(1, Duration.ofMinutes(10));
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        });
    watch.add(update(2, 0));
    watch.await(1, Duration.ofMillis(50));
    assertThat(woken).isNotDone();
    watch.add(update(3, 1));
    woken.get(1, TimeUnit.MINUTES);
  }
}
