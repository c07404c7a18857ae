package io.weft.linux.nftables;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A hash set and the fields that a rule looks up in it. The first rule that uses it declares it.
 *
 * @param name see {@link SharedSets} for names that contain a digest
 * @param key at most five fields, or four in a shared set
 * @param timeoutMillis the lifetime of elements that rules add; 0 if only Weft adds them
 * @param value what a map's keys lead to, where no fields stand for a chain; null for a plain set
 * @param size how many elements it holds; 0 for the kernel's default
 * @param gcMillis how often the kernel removes expired elements; 0 for its default
 */
public record NamedSet(
    String name,
    List<Field> key,
    int timeoutMillis,
    @Nullable List<Field> value,
    int size,
    int gcMillis) {
  private static final int TYPE_BITS = 6;

  public NamedSet(String name, List<Field> key, int timeoutMillis, @Nullable List<Field> value) {
    this(name, key, timeoutMillis, value, 0, 0);
  }

  /** A set whose elements Weft manages. */
  public static NamedSet of(String name, Field... key) {
    return new NamedSet(name, List.of(key), 0, null);
  }

  /** A set that rules fill, up to the kernel's default of 65,535 elements. */
  public static NamedSet dynamic(String name, int timeoutMillis, Field... key) {
    return new NamedSet(name, List.of(key), timeoutMillis, null);
  }

  /**
   * This dynamic set with a size limit, against which an expired element counts until garbage
   * collection. Before Linux 6.5 a set keeps its first size, so another size needs another name.
   */
  public NamedSet bounded(int elements, int collectionMillis) {
    return new NamedSet(name, key, timeoutMillis, value, elements, collectionMillis);
  }

  /** A map from this set's key to the values of these fields. */
  public NamedSet mappedTo(Field... fields) {
    return new NamedSet(name, key, timeoutMillis, List.of(fields));
  }

  /** A verdict map with this set's key. */
  public NamedSet mappedToChains() {
    return mappedTo();
  }

  boolean isVerdictMap() {
    return value != null && value.isEmpty();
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
