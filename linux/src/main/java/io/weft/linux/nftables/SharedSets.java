package io.weft.linux.nftables;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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

  private SharedSets() {}

  /** The set as the kernel has it. Maps and dynamic sets are never shared. */
  static NamedSet stored(NamedSet set) {
    Matcher digest = DIGEST.matcher(set.name());
    if (set.value() != null || set.timeoutMillis() > 0 || !digest.find()) {
      return set;
    }
    Field tag = Field.constant(HexFormat.of().parseHex(digest.group(1)));
    return NamedSet.of(
        digest.replaceFirst(SHARED),
        Stream.concat(set.key().stream(), Stream.of(tag)).toArray(Field[]::new));
  }

  /** An element of any set, as the kernel has it. */
  static SetElement stored(NamedSet set, SetElement element) {
    return set.value() == null && set.timeoutMillis() == 0 ? stored(element) : element;
  }

  /** An element of a plain set, as the kernel has it. */
  public static SetElement stored(SetElement element) {
    Matcher digest = DIGEST.matcher(element.set());
    if (!digest.find()) {
      return element;
    }
    byte[] tag = HexFormat.of().parseHex(digest.group(1));
    return SetElement.of(digest.replaceFirst(SHARED), element.bytes(), tag);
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
