package io.weft.runtimes.docker.firewall;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A packet field's value, or the values that a rule accepts for it. */
sealed interface Value {
  /** Whether each value of {@code other} is also one of these. */
  boolean covers(Value other);

  default boolean overlaps(Value other) {
    return covers(other) || other.covers(this);
  }

  /** A word. One that ends in {@code *} covers all words that start alike. */
  record Name(String text) implements Value {
    @Override
    public boolean covers(Value other) {
      return other instanceof Name(String word)
          && (text.endsWith("*")
              ? word.regionMatches(0, text, 0, text.length() - 1)
              : word.equals(text));
    }
  }

  /**
   * Consecutive numbers or addresses. An address has an extra leading bit, to tell the families
   * apart.
   */
  record Range(BigInteger first, BigInteger last) implements Value {
    private static final Pattern PREFIX = Pattern.compile("([0-9a-f.:]+)(?:/(\\d{1,3}))?");
    private static final Pattern NUMBERS = Pattern.compile("(\\d+)(?:[-:](\\d+))?");

    @Override
    public boolean covers(Value other) {
      return other instanceof Range range
          && first.compareTo(range.first) <= 0
          && range.last.compareTo(last) <= 0;
    }

    @Override
    public boolean overlaps(Value other) {
      return other instanceof Range range
          && first.compareTo(range.last) <= 0
          && range.first.compareTo(last) <= 0;
    }

    private static Optional<Range> parse(String text) {
      Matcher numbers = NUMBERS.matcher(text);
      if (numbers.matches()) {
        String last = numbers.group(numbers.group(2) == null ? 1 : 2);
        return Optional.of(new Range(new BigInteger(numbers.group(1)), new BigInteger(last)));
      }
      String[] ends = text.split("-", 2);
      return prefix(ends[0])
          .flatMap(
              low -> prefix(ends[ends.length - 1]).map(high -> new Range(low.first, high.last)));
    }

    private static Optional<Range> prefix(String text) {
      Matcher prefix = PREFIX.matcher(text);
      byte[] bytes =
          prefix.matches() ? NetUtil.createByteArrayFromIpAddressString(prefix.group(1)) : null;
      if (bytes == null) {
        return Optional.empty();
      }
      int bits = bytes.length * Byte.SIZE;
      int hostBits =
          prefix.group(2) == null ? 0 : Math.max(0, bits - Integer.parseInt(prefix.group(2)));
      BigInteger hosts = BigInteger.ONE.shiftLeft(hostBits).subtract(BigInteger.ONE);
      BigInteger address = new BigInteger(1, bytes).setBit(bits);
      return Optional.of(new Range(address.andNot(hosts), address.or(hosts)));
    }
  }

  /** Parses a number, an address, a prefix or a range of these; anything else is a name. */
  static Value parse(String text) {
    String word = text.replace("\"", "").toLowerCase(Locale.ROOT);
    return Range.parse(word).<Value>map(range -> range).orElseGet(() -> new Name(word));
  }
}
