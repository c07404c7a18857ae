package io.weft.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the shared property support. It lives in one module so that it runs only once. */
class PropertyRunnerTest {
  @Test
  void aSeedDeterminesTheInputs() {
    assertThat(sample(7, Gen.strings(0, 9)))
        .isEqualTo(sample(7, Gen.strings(0, 9)))
        .isNotEqualTo(sample(8, Gen.strings(0, 9)));
  }

  @ParameterizedTest
  @CsvSource({
    "0,1",
    "200,65535",
    "-2000,-3",
    "0,9223372036854775807",
    "-9223372036854775808,9223372036854775807"
  })
  void numbersStayInRangeAndIncludeTheBoundaries(long min, long max) {
    assertThat(sample(1, Gen.longs(min, max)))
        .allMatch(n -> min <= n && n <= max)
        .contains(min, min + 1, max - 1, max, Math.clamp(0, min, max));
  }

  @Test
  void lengthsIncludeTheBoundaries() {
    assertThat(sample(1, Gen.bytes(0, 300).map(b -> b.length))).contains(0, 1, 300);
    assertThat(sample(1, Gen.booleans().lists(0, 300).map(List::size))).contains(0, 1, 300);
  }

  @Test
  void aFailureReportsTheSeedAndTheUnmodifiedInput() {
    Consumer<Inputs> property =
        inputs -> {
          List<Integer> numbers = inputs.get("numbers", Gen.ints(0, 9).lists(0, 2));
          assertThat(numbers.removeIf(n -> n == 9)).isFalse();
        };
    assertThatThrownBy(() -> check(42, property))
        .hasMessageContainingAll("try 2", "PROPERTY_SEED=42 PROPERTY_SCALE=2", "numbers = [9, 9]");
  }

  @Test
  void discardedTriesAreReplacedUpToALimit() {
    List<Integer> accepted = new ArrayList<>();
    check(
        1,
        inputs -> {
          int n = inputs.get("n", Gen.ints());
          assumeTrue(n > 0);
          accepted.add(n);
        });
    assertThat(accepted).hasSize(1_000);
    assertThatThrownBy(() -> check(1, _ -> assumeTrue(false)))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("narrow the generator");
  }

  @Test
  void theEnvironmentSelectsSeedsAndScale() {
    assertThat(PropertyRunner.seeds(Map.of())).containsExactly(1L);
    assertThat(PropertyRunner.seeds(Map.of("PROPERTY_SEED", "-5,random,random")))
        .hasSize(3)
        .startsWith(-5L)
        .doesNotHaveDuplicates();
    assertThat(Tries.scale(Map.of("PROPERTY_SCALE", "20"))).hasValue(20);
    assertThatThrownBy(() -> PropertyRunner.seeds(Map.of("PROPERTY_SEED", "x")))
        .hasMessageContaining("PROPERTY_SEED is 'x'");
    assertThatThrownBy(() -> Tries.scale(Map.of("PROPERTY_SCALE", "0")))
        .hasMessageContaining("PROPERTY_SCALE is '0'");
  }

  @ParameterizedTest
  @CsvSource({"1000,100", "41,5", "5,4", "2,2"})
  void theQuickSuiteMakesTheFirstTriesOfAFullRun(int full, int quick) {
    assertThat(sample(full, Map.of("PROPERTY_SCALE", "1")))
        .hasSize(full)
        .startsWith(sample(full, Map.of()).toArray(Long[]::new));
    assertThat(sample(full, Map.of())).hasSize(quick);
  }

  @Nested
  class UnderJUnit {
    private final List<Long> seeds = new ArrayList<>();

    @PropertyTest(tries = 50)
    void everyTryGetsANewInput(Inputs inputs) {
      long seed = inputs.get("seed", Gen.seeds());
      assertThat(seeds).doesNotContain(seed);
      seeds.add(seed);
    }

    @AfterEach
    void everyTryRan() {
      assertThat(seeds).hasSize(Tries.of(50) * Tries.scale(System.getenv()).orElse(1));
    }
  }

  private static <T> List<T> sample(long seed, Gen<T> generator) {
    List<T> values = new ArrayList<>();
    check(seed, inputs -> values.add(inputs.get("value", generator)));
    return values;
  }

  private static List<Long> sample(int tries, Map<String, String> environment) {
    List<Long> values = new ArrayList<>();
    PropertyRunner.check(
        new Inputs(1, "test"),
        tries,
        Tries.scale(environment),
        inputs -> values.add(inputs.get("value", Gen.seeds())));
    return values;
  }

  private static void check(long seed, Consumer<Inputs> property) {
    PropertyRunner.check(new Inputs(seed, "test"), 500, OptionalInt.of(2), property);
  }
}
