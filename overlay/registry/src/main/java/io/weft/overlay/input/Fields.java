package io.weft.overlay.input;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A YAML mapping, read as Kubernetes does: null counts as absent, and an unknown key is an error.
 */
public final class Fields {
  private final YamlNode.Mapping mapping;
  private final String what;

  /** Without {@code keys}, any key is accepted. */
  public Fields(YamlNode node, String what, String... keys) {
    this.what = what;
    if (!(node instanceof YamlNode.Mapping given)) {
      throw new InputException(
          node.line(),
          what
              + " must be a mapping"
              + (keys.length == 0 ? "" : " with the keys " + String.join(", ", keys))
              + "; write 'key: value', with a space after the colon");
    }
    mapping = given;
    List<YamlNode.Entry> unknown = keys.length == 0 ? List.of() : mapping.unknown(List.of(keys));
    if (!unknown.isEmpty()) {
      YamlNode.Entry entry = unknown.getFirst();
      throw new InputException(
          entry.line(),
          "unknown key '%s': %s has %s%s"
              .formatted(entry.key(), what, String.join(", ", keys), unknownKeyHint(entry)));
    }
  }

  /** Advice on an unknown key that is probably a slip in the syntax; empty for any other. */
  public static String strayKeyHint(YamlNode.Entry entry) {
    if (entry.key().startsWith("-")) {
      return "; put a space after the '-' of a list item";
    }
    return entry.value() instanceof YamlNode.Nothing
        ? "; inside {}, put a space after a key's colon, and double quotes around a value with a comma"
        : "";
  }

  /** As {@link #strayKeyHint}, and for a key that may have slipped out of the block above it. */
  public String unknownKeyHint(YamlNode.Entry entry) {
    int index = mapping.entries().indexOf(entry);
    YamlNode.Entry above = mapping.entries().get(Math.max(0, index - 1));
    boolean block =
        above.value() instanceof YamlNode.Nothing || above.value().line() > above.line();
    return block && above.line() < entry.line() && strayKeyHint(entry).isEmpty()
        ? "; if it belongs to '%s', indent it further".formatted(above.key())
        : strayKeyHint(entry);
  }

  /** How to write a collection that stands where one value belongs; empty for any other node. */
  public static String singleValueHint(YamlNode node) {
    if (node instanceof YamlNode.Sequence(int _, List<YamlNode> items)) {
      String value =
          items.size() == 1 && items.getFirst() instanceof YamlNode.Scalar only
              ? YamlMistakes.quoted(only.text())
              : "one value";
      return "; write %s, without brackets or '- '".formatted(value);
    }
    if (!(node instanceof YamlNode.Mapping(int _, List<YamlNode.Entry> entries))) {
      return "";
    }
    if (entries.size() != 1 || !(entries.getFirst().value() instanceof YamlNode.Scalar value)) {
      return "; write it on the key's line, in double quotes";
    }
    // Text may have a space after its colon, but a port may not.
    String colon = Literals.integer(value.text().split("/", 2)[0]).isPresent() ? ":" : ": ";
    return "; write " + YamlMistakes.quoted(entries.getFirst().key() + colon + value.text());
  }

  /** How to write a value that stands where a list belongs. */
  private static String listHint(YamlNode node) {
    return node instanceof YamlNode.Scalar scalar
        ? Stream.of(scalar.text().split(",", -1))
            .map(item -> YamlMistakes.quoted(item.strip()))
            .collect(Collectors.joining(", ", ", or write [", "]"))
        : "";
  }

  public List<YamlNode.Entry> entries() {
    return mapping.entries();
  }

  public Optional<YamlNode> get(String key) {
    return mapping.value(key).filter(value -> !(value instanceof YamlNode.Nothing));
  }

  public YamlNode require(String key) {
    return get(key)
        .orElseThrow(
            () -> new InputException(mapping.line(), what + " needs the key '" + key + "'"));
  }

  public Optional<String> text(String key) {
    return get(key).map(Fields::text);
  }

  public static String text(YamlNode node) {
    return node instanceof YamlNode.Nothing
        ? ""
        : node.literal()
            .orElseThrow(() ->
                new InputException(
                    node.line(),
                    "expected a single value, not a list or mapping" + singleValueHint(node)));
  }

  public <T> List<T> list(String key, Function<YamlNode, T> item) {
    YamlNode node = get(key).orElse(new YamlNode.Sequence(0, List.of()));
    if (!(node instanceof YamlNode.Sequence list)) {
      throw new InputException(
          node.line(), "'" + key + "' must be a list: start each entry with '- '" + listHint(node));
    }
    return list.items().stream().map(each -> located(each, item)).toList();
  }

  /** Gives a validation error the node's line. */
  public static <T> T located(YamlNode node, Function<YamlNode, T> reader) {
    try {
      return reader.apply(node);
    } catch (InputException e) {
      throw e;
    } catch (IllegalArgumentException e) {
      throw new InputException(node.line(), String.valueOf(e.getMessage()));
    }
  }
}
