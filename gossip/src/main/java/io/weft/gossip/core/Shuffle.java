package io.weft.gossip.core;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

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
}
