package io.weft.simulator.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Generates round, readable random values. All ranges are inclusive. */
final class Draw {
  private final RandomGenerator random;

  Draw(RandomGenerator random) {
    this.random = random;
  }

  boolean chance(double share) {
    return random.nextDouble() < share;
  }

  int whole(int min, int max) {
    return min + random.nextInt(max - min + 1);
  }

  long stepped(long min, long max, long step) {
    return min + step * random.nextLong((max - min) / step + 1);
  }

  /** Each order of magnitude is equally likely. */
  long logarithmic(long min, long max) {
    double value = (min + 1) * StrictMath.pow((max + 2.0) / (min + 1), random.nextDouble());
    return Math.clamp((long) value - 1, min, max);
  }

  <T> T one(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  <T> List<T> shuffled(List<T> items) {
    List<T> rest = new ArrayList<>(items);
    List<T> order = new ArrayList<>();
    while (!rest.isEmpty()) {
      order.add(rest.remove(random.nextInt(rest.size())));
    }
    return order;
  }

  /** A random subset, in the original order. */
  <T> List<T> some(List<T> items, int count) {
    List<T> chosen = shuffled(items).subList(0, count);
    return items.stream().filter(chosen::contains).toList();
  }
}
