package io.weft.linux.nftables;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The encoded parts of the last rendering, for {@link Ruleset#include(Object, Consumer)}. Tables of
 * one family share them. Use it from one thread at a time.
 */
public final class PartCache {
  private record Key(int family, Object inputs) {}

  private Map<Key, Ruleset> previous = Map.of();
  private Map<Key, Ruleset> current = new HashMap<>();

  Ruleset get(Table table, Object inputs, Consumer<Ruleset> render) {
    return current.computeIfAbsent(
        new Key(table.family(), inputs),
        key -> {
          Ruleset part = previous.get(key);
          if (part == null) {
            part = new Ruleset(table);
            render.accept(part);
          }
          return part;
        });
  }

  /** Ends a rendering, and forgets the parts that it did not use. */
  public void evictUnused() {
    previous = current;
    current = new HashMap<>();
  }
}
