package io.weft.collect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.entry;

import java.util.Map;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;

class BoundedMapTest {
  @Test
  void insertionOrderIgnoresReadsAndReplacements() {
    Map<String, Integer> map = BoundedMap.inInsertionOrder(2);
    map.put("b", 1);
    map.put("a", 2);
    map.put("b", 3);
    assertThat(map.get("b")).isEqualTo(3);
    assertThat(map).containsExactly(entry("b", 3), entry("a", 2));

    map.put("c", 4);
    assertThat(map).containsExactly(entry("a", 2), entry("c", 4));
  }

  @Test
  void putLastPostponesEviction() {
    SequencedMap<String, Integer> map = BoundedMap.inInsertionOrder(2);
    map.putLast("a", 1);
    map.putLast("b", 2);
    map.putLast("a", 3);
    map.putLast("c", 4);
    assertThat(map).containsExactly(entry("a", 3), entry("c", 4));
  }

  @Test
  void accessOrderEvictsTheLeastRecentlyUsedKey() {
    Map<String, Integer> map = BoundedMap.inAccessOrder(2);
    map.put("a", 1);
    map.put("b", 2);
    assertThat(map.get("a")).isEqualTo(1);
    map.put("c", 3);
    assertThat(map.keySet()).containsExactly("a", "c");

    assertThat(map.computeIfAbsent("a", _ -> 0)).isEqualTo(1);
    map.put("d", 4);
    assertThat(map.keySet()).containsExactly("a", "d");
  }

  @Test
  void everyWayOfAddingAKeyRespectsTheLimit() {
    Map<String, Integer> map = BoundedMap.inInsertionOrder(1);
    map.put("a", 1);
    map.merge("b", 2, Integer::sum);
    assertThat(map).containsExactly(entry("b", 2));
    map.computeIfAbsent("c", _ -> 3);
    assertThat(map).containsExactly(entry("c", 3));
    map.putIfAbsent("d", 4);
    assertThat(map).containsExactly(entry("d", 4));
    map.putAll(Map.of("e", 5));
    assertThat(map).containsExactly(entry("e", 5));
  }

  @Test
  void theLimitMustBePositive() {
    assertThatIllegalArgumentException().isThrownBy(() -> BoundedMap.inInsertionOrder(0));
  }
}
