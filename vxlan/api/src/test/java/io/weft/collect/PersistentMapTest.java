package io.weft.collect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PersistentMapTest {
  @Test
  void agreesWithTreeMapAndDiffsAnyTwoVersions() {
    SplittableRandom random = new SplittableRandom(1);
    TreeMap<Integer, Integer> expected = new TreeMap<>();
    List<PersistentMap<Integer, Integer>> versions = new ArrayList<>();
    PersistentMap<Integer, Integer> map = PersistentMap.empty();
    for (int step = 0; step < 3_000; step++) {
      int key = random.nextInt(80);
      Integer value = random.nextInt(3) == 0 ? null : random.nextInt(3);
      versions.add(map);
      map = map.with(key, value);
      expected.compute(key, (_, _) -> value);
      assertThat(List.copyOf(map.entrySet())).isEqualTo(List.copyOf(expected.entrySet()));

      var earlier = versions.get(Math.max(0, step - random.nextInt(1 << random.nextInt(10))));
      TreeMap<Integer, Integer> patched = new TreeMap<>(earlier);
      assertThat(map.equals(earlier)).isEqualTo(expected.equals(patched));
      map.diff(
          earlier,
          (changed, before, after) -> {
            assertThat(before).isEqualTo(patched.get(changed)).isNotEqualTo(after);
            patched.compute(changed, (_, _) -> after);
          });
      assertThat(patched).isEqualTo(expected);
    }
  }

  @Test
  void oneChangeCostsLogarithmicallyManyComparisons() {
    AtomicInteger comparisons = new AtomicInteger();
    PersistentMap<Integer, Integer> map =
        PersistentMap.empty((a, b) -> {
          comparisons.incrementAndGet();
          return Integer.compare(a, b);
        });
    for (int key = 0; key < 50_000; key++) {
      map = map.with(key, key);
    }
    for (int key = 0; key < 50_000; key += 31) {
      comparisons.set(0);
      List<Integer> changed = new ArrayList<>();
      map.without(key).diff(map, (k, _, _) -> changed.add(k));
      assertThat(changed).containsExactly(key);
      assertThat(comparisons.get()).isLessThan(100);
    }
  }
}
