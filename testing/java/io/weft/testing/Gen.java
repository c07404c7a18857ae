package io.weft.testing;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/**
 * A generator of inputs for a {@link PropertyTest}. All bounds are inclusive. Combine generators
 * with a lambda that depends only on its sampler: {@code s -> new Point(xs.next(s), ys.next(s))}.
 */
@FunctionalInterface
public interface Gen<T> {
  /** An alternative of {@link #frequency}. */
  record Weighted<T>(int weight, Gen<T> generator) {}

  T next(Sampler sampler);

  default <R> Gen<R> map(Function<? super T, ? extends R> function) {
    return s -> function.apply(next(s));
  }

  default Weighted<T> weight(int weight) {
    return new Weighted<>(weight, this);
  }

  /** Mutable lists. Some repeat elements, which a large domain would rarely do by chance. */
  default Gen<List<T>> lists(int minSize, int maxSize) {
    return s -> {
      long size = s.between(minSize, maxSize);
      boolean repeats = s.chance(0.2);
      List<T> list = new ArrayList<>();
      for (int i = 0; i < size; i++) {
        list.add(repeats && i > 0 && s.chance(0.3) ? list.get(s.index(i)) : next(s));
      }
      return list;
    };
  }

  static Gen<Boolean> booleans() {
    return s -> s.chance(0.5);
  }

  static Gen<Integer> ints() {
    return ints(Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  static Gen<Integer> ints(int min, int max) {
    return s -> (int) s.between(min, max);
  }

  static Gen<Long> longs() {
    return longs(Long.MIN_VALUE, Long.MAX_VALUE);
  }

  static Gen<Long> longs(long min, long max) {
    return s -> s.between(min, max);
  }

  /** Seeds for a test's own random generator. Unlike {@link #longs}, they rarely repeat. */
  static Gen<Long> seeds() {
    return Sampler::seed;
  }

  static Gen<byte[]> bytes(int minLength, int maxLength) {
    return s -> {
      byte[] bytes = new byte[(int) s.between(minLength, maxLength)];
      // Some arrays have runs of 0x00 or 0xff, as addresses, masks and length fields do.
      double fillRate = s.chance(0.2) ? 0.8 : 0;
      int fill = s.chance(0.7) ? 0 : -1;
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = (byte) (s.chance(fillRate) ? fill : s.between(Byte.MIN_VALUE, Byte.MAX_VALUE));
      }
      return bytes;
    };
  }

  /** Well-formed strings, from printable ASCII to all of Unicode. Lengths count code points. */
  static Gen<String> strings(int minLength, int maxLength) {
    Gen<Gen<Integer>> alphabets =
        of(ints(' ', '~'), ints(0, 0xff), ints(0, 0xffff), ints(0, Character.MAX_CODE_POINT));
    return s -> {
      StringBuilder text = new StringBuilder();
      for (int c : alphabets.next(s).lists(minLength, maxLength).next(s)) {
        text.appendCodePoint(Character.getType(c) == Character.SURROGATE ? ' ' : c);
      }
      return text.toString();
    };
  }

  @SafeVarargs
  static <T> Gen<T> of(T... values) {
    return s -> values[s.index(values.length)];
  }

  @SafeVarargs
  static <T> Gen<T> oneOf(Gen<? extends T>... generators) {
    return s -> generators[s.index(generators.length)].next(s);
  }

  /** Chooses among generators in proportion to their weights. */
  @SafeVarargs
  static <T> Gen<T> frequency(Weighted<? extends T>... alternatives) {
    List<Gen<? extends T>> slots = new ArrayList<>();
    for (Weighted<? extends T> alternative : alternatives) {
      slots.addAll(Collections.nCopies(alternative.weight(), alternative.generator()));
    }
    return s -> slots.get(s.index(slots.size())).next(s);
  }
}
