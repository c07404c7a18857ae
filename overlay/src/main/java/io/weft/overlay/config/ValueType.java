package io.weft.overlay.config;

import io.weft.linux.ip.InvalidAddressException;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.input.Durations;
import io.weft.overlay.input.Literals;
import io.weft.overlay.input.Nearest;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Parses a key's value and describes the allowed values. */
sealed interface ValueType {

  /** A parse result. */
  sealed interface Read {
    /** A String, Boolean, Integer, Long, List or SortedMap, depending on the type. */
    record Good(Object value) implements Read {}

    /** An invalid value; the caller appends the allowed range. */
    record Bad(String why) implements Read {}
  }

  /** Parses a value. Only lists and maps have several items. */
  Read read(List<String> items);

  /** Describes the allowed values, to follow "must be". */
  String allowed();

  /** A String that matches a pattern. */
  record Text(Pattern pattern, String allowed) implements ValueType {
    @Override
    public Read read(List<String> items) {
      String text = Scalars.one(items);
      return pattern.matcher(text).matches()
          ? new Read.Good(text)
          : new Read.Bad("'" + text + "' is not allowed");
    }
  }

  /** A String from a fixed set. */
  record Choice(List<String> words) implements ValueType {
    public Choice {
      words = List.copyOf(words);
    }

    @Override
    public Read read(List<String> items) {
      String text = Scalars.one(items);
      return Literals.keyword(text, words)
          .<Read>map(Read.Good::new)
          .orElseGet(
              () -> new Read.Bad("'" + text + "' is not allowed" + Nearest.hint(text, words)));
    }

    @Override
    public String allowed() {
      return "one of " + String.join(", ", words);
    }
  }

  /** A Boolean. */
  record Flag() implements ValueType {
    @Override
    public Read read(List<String> items) {
      String text = Scalars.one(items);
      return Literals.bool(text)
          .<Read>map(Read.Good::new)
          .orElseGet(() -> new Read.Bad("'" + text + "' is not allowed"));
    }

    @Override
    public String allowed() {
      return "true or false";
    }
  }

  /** An Integer in a range. */
  record Whole(int min, int max) implements ValueType {
    @Override
    public Read read(List<String> items) {
      String text = Scalars.one(items);
      return Scalars.number(text, Literals.integer(text), min, max);
    }

    @Override
    public String allowed() {
      return "a whole number from %d to %d".formatted(min, max);
    }
  }

  /**
   * An Integer number of bytes, such as {@code 1200B}.
   *
   * @param zeroMeans the meaning of 0, or empty if it has none
   */
  record Size(int min, int max, String zeroMeans) implements ValueType {
    @Override
    public Read read(List<String> items) {
      String text = Scalars.one(items);
      boolean zero = !zeroMeans.isEmpty() && (text.equals("0") || text.equals("0B"));
      return zero ? new Read.Good(0) : Scalars.number(text, Literals.bytes(text), min, max);
    }

    @Override
    public String allowed() {
      return "a size from %dB to %dB%s"
          .formatted(min, max, zeroMeans.isEmpty() ? "" : ", or 0B: " + zeroMeans);
    }
  }

  /** A Long number of milliseconds, such as {@code 500ms}. */
  record Duration(long minMillis, long maxMillis) implements ValueType {
    @Override
    public Read read(List<String> items) {
      return Scalars.duration(Scalars.one(items), minMillis, maxMillis);
    }

    @Override
    public String allowed() {
      return "a duration from %s to %s"
          .formatted(Durations.format(minMillis), Durations.format(maxMillis));
    }
  }

  /**
   * A String with an IP address literal.
   *
   * @param whenEmpty the meaning of an empty value
   */
  record Address(String whenEmpty, boolean wildcardAllowed) implements ValueType {
    Address(String whenEmpty) {
      this(whenEmpty, false);
    }

    @Override
    public Read read(List<String> items) {
      String text = Scalars.one(items);
      if (text.isEmpty()) {
        return new Read.Good(text);
      }
      InetAddress address;
      try {
        address = IpAddress.parse(text).toInetAddress();
      } catch (InvalidAddressException e) {
        return new Read.Bad("'" + text + "' is not allowed");
      }
      return (address.isAnyLocalAddress() && !wildcardAllowed) || address.isMulticastAddress()
          ? new Read.Bad(text + " is not a unicast address")
          : new Read.Good(text);
    }

    @Override
    public String allowed() {
      return "an IP address, such as 10.0.0.1 or fd00::1, or empty: " + whenEmpty;
    }
  }

  /** A List of Strings that match a pattern. */
  record Texts(Text element, int most) implements ValueType {
    @Override
    public Read read(List<String> items) {
      if (items.size() > most) {
        return new Read.Bad("too many entries (%d)".formatted(items.size()));
      }
      List<String> values = new ArrayList<>();
      for (String item : items) {
        switch (element.read(List.of(item))) {
          case Read.Good(Object value) -> values.add((String) value);
          case Read.Bad bad -> {
            return bad;
          }
        }
      }
      return new Read.Good(List.copyOf(values));
    }

    @Override
    public String allowed() {
      return "a list of at most %d, each %s".formatted(most, element.allowed());
    }
  }

  /** A SortedMap of Strings. */
  record Pairs(int most, int mostBytes) implements ValueType {
    @Override
    public Read read(List<String> items) {
      if (items.size() > most) {
        return new Read.Bad("too many entries (%d)".formatted(items.size()));
      }
      SortedMap<String, String> pairs = new TreeMap<>();
      for (String item : items) {
        int equals = item.indexOf('=');
        if (equals < 1 || item.getBytes(StandardCharsets.UTF_8).length > mostBytes) {
          return new Read.Bad("'" + item + "' is not allowed");
        }
        pairs.put(item.substring(0, equals), item.substring(equals + 1));
      }
      return new Read.Good(pairs);
    }

    @Override
    public String allowed() {
      return "at most %d key-value pairs, of at most %d bytes".formatted(most, mostBytes);
    }
  }
}
