package io.weft.gossip.core;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Reorders lists with the core's random generator. */
final class Shuffle {
  private Shuffle() {}

  /** Fisher-Yates shuffle. */
  static void shuffle(List<?> list, RandomGenerator random) {
    for (int i = list.size() - 1; i > 0; i--) {
      Collections.swap(list, i, random.nextInt(i + 1));
    }
  }

  /** Returns a randomly rotated copy, so that truncating it starves no element. */
  static <T> List<T> rotated(Collection<T> items, RandomGenerator random) {
    List<T> list = new ArrayList<>(items);
    if (!list.isEmpty()) {
      Collections.rotate(list, random.nextInt(list.size()));
    }
    return list;
  }

  /** The selected positions of a list, in the order that a random rotation gives them. */
  static PrimitiveIterator.OfInt rotated(BitSet selected, int size, RandomGenerator random) {
    int begin = size == 0 ? 0 : size - random.nextInt(size);
    return IntStream.iterate(nextWrapping(selected, begin), at -> nextWrapping(selected, at + 1))
        .limit(selected.cardinality())
        .iterator();
  }

  private static int nextWrapping(BitSet selected, int from) {
    int next = selected.nextSetBit(from);
    return next < 0 ? selected.nextSetBit(0) : next;
  }
}
