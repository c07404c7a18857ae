package io.weft.linux.nftables;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A hash set and the fields that a rule looks up in it. The first rule that uses it declares it.
 *
 * @param key at most five fields
 * @param timeoutMillis the lifetime of elements that rules add; 0 if only Weft adds them
 * @param value what a map's keys lead to, where no fields stand for a chain; null for a plain set
 */
public record NamedSet(
    String name, List<Field> key, int timeoutMillis, @Nullable List<Field> value) {
  private static final int TYPE_BITS = 6;

  /** A set whose elements Weft manages. */
  public static NamedSet of(String name, Field... key) {
    return new NamedSet(name, List.of(key), 0, null);
  }

  /** A set that rules fill, up to the kernel's default of 65,535 elements. */
  public static NamedSet dynamic(String name, int timeoutMillis, Field... key) {
    return new NamedSet(name, List.of(key), timeoutMillis, null);
  }

  /** A map from this set's key to the values of these fields. */
  public NamedSet mappedTo(Field... fields) {
    return new NamedSet(name, key, timeoutMillis, List.of(fields));
  }

  /** A verdict map with this set's key. */
  public NamedSet mappedToChains() {
    return mappedTo();
  }

  int keyType() {
    return key.stream().mapToInt(Field::type).reduce(0, (all, next) -> all << TYPE_BITS | next);
  }

  int keyBytes() {
    return key.size() == 1
        ? key.getFirst().bytes()
        : key.stream().mapToInt(Field::registers).sum() * Integer.BYTES;
  }
}
