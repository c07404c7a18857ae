package io.weft.vxlan.nftables;

import java.util.List;

/**
 * A hash set and the fields that a rule looks up in it. The first rule that uses it declares it.
 *
 * @param key at most five fields
 * @param timeoutMillis the lifetime of elements that rules add; 0 if only Weft adds them
 */
public record NamedSet(String name, List<Field> key, int timeoutMillis) {
  private static final int TYPE_BITS = 6;

  /** A set whose elements Weft manages. */
  public static NamedSet of(String name, Field... key) {
    return new NamedSet(name, List.of(key), 0);
  }

  /** A set that rules fill, up to the kernel's default of 65,535 elements. */
  public static NamedSet dynamic(String name, int timeoutMillis, Field... key) {
    return new NamedSet(name, List.of(key), timeoutMillis);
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
