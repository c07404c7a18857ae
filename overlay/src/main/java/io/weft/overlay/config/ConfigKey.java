package io.weft.overlay.config;

import io.weft.overlay.input.YamlNode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One key of the configuration.
 *
 * @param path as in {@code gossip.probeInterval}
 * @param defaultItems as they would be written in a file; none for an empty list or map
 * @param description one sentence, for the documentation
 */
record ConfigKey(String path, ValueType type, List<String> defaultItems, String description) {
  ConfigKey {
    defaultItems = List.copyOf(defaultItems);
  }

  /** The environment variable that overrides it: {@code WEFT_GOSSIP_PROBE_INTERVAL}. */
  String variable() {
    return "WEFT_"
        + path.replace('.', '_').replaceAll("([a-z0-9])([A-Z])", "$1_$2").toUpperCase(Locale.ROOT);
  }

  boolean plural() {
    return switch (type) {
      case ValueType.Texts t -> true;
      case ValueType.Pairs p -> true;
      case ValueType.Text t -> false;
      case ValueType.Address a -> false;
      case ValueType.Choice c -> false;
      case ValueType.Flag f -> false;
      case ValueType.Whole w -> false;
      case ValueType.Size s -> false;
      case ValueType.Duration d -> false;
    };
  }

  /** Splits the value of an environment variable or flag into items. */
  List<String> itemsOf(String text) {
    if (!plural()) {
      return List.of(text);
    }
    return text.isBlank()
        ? List.of()
        : List.of(text.split(",", -1)).stream().map(String::strip).toList();
  }

  /** The items of a YAML value; empty if it has the wrong shape for this key. */
  Optional<List<String>> itemsOf(YamlNode value) {
    return switch (value) {
      case YamlNode.Scalar scalar -> Optional.of(itemsOf(scalar.text()));
      case YamlNode.Sequence list when type instanceof ValueType.Texts ->
          all(list.items().stream().map(YamlNode::literal).toList());
      case YamlNode.Mapping pairs when type instanceof ValueType.Pairs ->
          all(
              pairs.entries().stream()
                  .map(pair -> pair.value().literal().map(text -> pair.key() + "=" + text))
                  .toList());
      default -> Optional.empty();
    };
  }

  private static Optional<List<String>> all(List<Optional<String>> items) {
    return items.stream().allMatch(Optional::isPresent)
        ? Optional.of(items.stream().map(Optional::orElseThrow).toList())
        : Optional.empty();
  }
}
