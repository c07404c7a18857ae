package io.weft.linux.nftables;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores the plain sets whose names differ only in a 128-bit hexadecimal digest as one kernel set.
 * The kernel finds each rule's set by a linear search, so a set for every few rules would make a
 * table's cost quadratic.
 *
 * <p>The digest moves from the name to the end of the key. For example, the element {@code
 * 10.0.0.1} of {@code peers-DIGEST.v4} is stored as {@code 10.0.0.1 . DIGEST} in {@code
 * peers/shared.v4}. {@link Ruleset} and {@link SetContents} use the first form, and {@link
 * Nftables} the second.
 */
public final class SharedSets {
  private static final int DIGEST_BYTES = 16;
  private static final Pattern DIGEST = Pattern.compile("-([0-9a-f]{32})(?![0-9a-z])");
  private static final String SHARED = "/shared";

  private record Name(String stored, String digest) {}

  private SharedSets() {}

  /** The set as the kernel has it. Maps and dynamic sets are never shared. */
  static NamedSet stored(NamedSet set) {
    Optional<Name> name = isPlain(set) ? parse(set.name()) : Optional.empty();
    if (name.isEmpty()) {
      return set;
    }
    List<Field> key = new ArrayList<>(set.key());
    key.add(Field.constant(name.get().digest()));
    return new NamedSet(name.get().stored(), key, 0, null);
  }

  /** An element of any set, as the kernel has it. */
  static SetElement stored(NamedSet set, SetElement element) {
    return isPlain(set) ? stored(element) : element;
  }

  /** An element of a plain set, as the kernel has it. */
  public static SetElement stored(SetElement element) {
    return parse(element.set())
        .map(name ->
            SetElement.of(name.stored(), element.bytes(), HexFormat.of().parseHex(name.digest())))
        .orElse(element);
  }

  private static boolean isPlain(NamedSet set) {
    return set.value() == null && set.timeoutMillis() == 0;
  }

  private static Optional<Name> parse(String name) {
    Matcher digest = DIGEST.matcher(name);
    return digest.find()
        ? Optional.of(
            new Name(
                name.substring(0, digest.start()) + SHARED + name.substring(digest.end()),
                digest.group(1)))
        : Optional.empty();
  }

  /** The inverse of {@link #stored(SetElement)}, except that the key stays padded to four bytes. */
  public static SetElement original(SetElement stored) {
    if (!stored.set().contains(SHARED)) {
      return stored;
    }
    byte[] key = stored.bytes();
    int end = key.length - DIGEST_BYTES;
    return new SetElement(
        stored.set().replace(SHARED, "-" + HexFormat.of().formatHex(key, end, key.length)),
        new String(key, 0, end, StandardCharsets.ISO_8859_1),
        "",
        "");
  }
}
