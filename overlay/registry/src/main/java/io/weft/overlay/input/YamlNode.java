package io.weft.overlay.input;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A YAML value with aliases resolved. Scalars stay text, so {@code 1.10} is never {@code 1.1}. */
public sealed interface YamlNode {
  /** The line, counted from 1. */
  int line();

  /** The text of a scalar or a null; empty for a collection. */
  default Optional<String> literal() {
    return switch (this) {
      case Scalar scalar -> Optional.of(scalar.text());
      case Nothing nothing -> Optional.of(nothing.text());
      case Sequence _, Mapping _ -> Optional.empty();
    };
  }

  /** The values in this tree that have curly quotes around them, which YAML takes as text. */
  default Stream<Scalar> curlyQuoted() {
    return switch (this) {
      case Scalar scalar ->
          Stream.of(scalar)
              .filter(s -> s.text().length() > 1 && InputText.isCurlyQuote(s.text().charAt(0)));
      case Nothing _ -> Stream.empty();
      case Sequence list -> list.items().stream().flatMap(YamlNode::curlyQuoted);
      case Mapping mapping ->
          mapping.entries().stream()
              .flatMap(entry ->
                  Stream.concat(
                      new Scalar(entry.line(), entry.key()).curlyQuoted(),
                      entry.value().curlyQuoted()));
    };
  }

  /** A single value, as written. */
  record Scalar(int line, String text) implements YamlNode {
    public String curlyQuoteWarning() {
      return InputText.error("the quotes are part of the value " + text);
    }
  }

  /** A null, with its spelling: empty, {@code ~} or {@code null}. */
  record Nothing(int line, String text) implements YamlNode {
    /** An omitted value. */
    public Nothing(int line) {
      this(line, "");
    }
  }

  /** A list. */
  record Sequence(int line, List<YamlNode> items) implements YamlNode {}

  /** Entries in file order, including duplicates, followed by merged entries. */
  record Mapping(int line, List<Entry> entries) implements YamlNode {
    /** The first entry with this key. */
    public @Nullable Entry get(String key) {
      return entries.stream().filter(entry -> entry.key().equals(key)).findFirst().orElse(null);
    }

    /** The value of the first entry with this key. */
    public Optional<YamlNode> value(String key) {
      return Optional.ofNullable(get(key)).map(Entry::value);
    }

    /** The entries with other keys than these. */
    public List<Entry> unknown(List<String> keys) {
      return entries.stream().filter(entry -> !keys.contains(entry.key())).toList();
    }
  }

  /** A key, its line and its value. */
  record Entry(int line, String key, YamlNode value) {}
}
