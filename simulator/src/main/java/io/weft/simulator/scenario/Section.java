package io.weft.simulator.scenario;

import io.weft.overlay.input.YamlNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A scenario's mapping. Records errors and returns placeholders, so that one pass finds them all.
 */
record Section(YamlNode.Mapping mapping, String path, Problems problems) {

  static final class Problems {
    private static final int MAX_ERRORS = 100;

    private final String file;
    private final List<ScenarioError> errors = new ArrayList<>();

    Problems(String file) {
      this.file = file;
    }

    void add(int line, String path, String message) {
      if (errors.size() < MAX_ERRORS) {
        errors.add(new ScenarioError(file, line, path, message));
      }
    }

    List<ScenarioError> errors() {
      return errors;
    }
  }

  private static Section empty(int line, String path, Problems problems) {
    return new Section(new YamlNode.Mapping(line, List.of()), path, problems);
  }

  /** Opens a mapping and reports unknown keys. A missing value is an empty mapping. */
  static Section open(YamlNode node, String path, Problems problems, List<String> known) {
    if (!(node instanceof YamlNode.Mapping mapping)) {
      if (!(node instanceof YamlNode.Nothing)) {
        problems.add(
            node.line(), path, "must be a mapping with the keys: " + String.join(", ", known));
      }
      return empty(node.line(), path, problems);
    }
    for (YamlNode.Entry entry : mapping.unknown(known)) {
      problems.add(
          entry.line(),
          at(path, entry.key()),
          "is not a known key here; allowed: " + String.join(", ", known));
    }
    return new Section(mapping, path, problems);
  }

  static String at(String path, String key) {
    return path.isEmpty() ? key : path + "." + key;
  }

  String at(String key) {
    return at(path, key);
  }

  int line() {
    return mapping.line();
  }

  /** Reports an error for a key, or for the mapping if the key is empty. */
  void wrong(String key, String message) {
    YamlNode.Entry entry = mapping.get(key);
    problems.add(entry == null ? line() : entry.line(), key.isEmpty() ? path : at(key), message);
  }

  boolean has(String key) {
    return mapping.get(key) != null;
  }

  Optional<YamlNode> get(String key) {
    return mapping.value(key);
  }

  /** Returns the fallback if the key is missing or invalid. */
  <T> T value(String key, Shape<T> shape, T fallback) {
    return get(key).flatMap(node -> scalar(node, at(key), shape)).orElse(fallback);
  }

  /** Like {@link #value}, but a missing key is an error. */
  <T> T required(String key, Shape<T> shape, T placeholder) {
    if (!has(key)) {
      problems.add(line(), path, "'" + key + "' is missing: " + shape.allowed());
    }
    return value(key, shape, placeholder);
  }

  /** Returns an empty list if the key is missing or invalid. */
  <T> List<T> values(String key, Shape<T> shape) {
    return get(key).map(node -> list(node, at(key), shape)).orElse(List.of());
  }

  private <T> List<T> list(YamlNode node, String where, Shape<T> shape) {
    List<T> values = new ArrayList<>();
    if (node instanceof YamlNode.Sequence sequence) {
      for (int i = 0; i < sequence.items().size(); i++) {
        scalar(sequence.items().get(i), where + "[" + i + "]", shape).ifPresent(values::add);
      }
    } else {
      problems.add(node.line(), where, "must be a list, each " + shape.allowed());
    }
    return values;
  }

  /** Like {@link #values}, but a missing or empty list is an error. */
  <T> List<T> requiredValues(String key, Shape<T> shape) {
    List<T> values = values(key, shape);
    boolean empty =
        get(key).map(n -> n instanceof YamlNode.Sequence s && s.items().isEmpty()).orElse(true);
    if (empty) {
      wrong(key, "is missing or empty; it must be a list, each " + shape.allowed());
    }
    return values;
  }

  static <T> List<List<T>> groups(YamlNode node, String where, Problems problems, Shape<T> shape) {
    List<List<T>> groups = new ArrayList<>();
    Section anywhere = empty(node.line(), where, problems);
    if (node instanceof YamlNode.Sequence outer && !outer.items().isEmpty()) {
      for (int i = 0; i < outer.items().size(); i++) {
        YamlNode item = outer.items().get(i);
        // The rest is a group already, so its brackets are optional.
        if (item instanceof YamlNode.Scalar(_, String text) && text.equals(FaultSpec.REST_WORD)) {
          item = new YamlNode.Sequence(item.line(), List.of(item));
        }
        List<T> group = anywhere.list(item, where + "[" + i + "]", shape);
        if (group.isEmpty() && item instanceof YamlNode.Sequence s && s.items().isEmpty()) {
          problems.add(s.line(), where + "[" + i + "]", "is empty; a group has at least one host");
        }
        groups.add(group);
      }
    } else {
      problems.add(node.line(), where, "must be groups of hosts, such as [[1, 2], [3, 4, 5]]");
    }
    return groups;
  }

  private <T> Optional<T> scalar(YamlNode node, String where, Shape<T> shape) {
    if (!(node instanceof YamlNode.Scalar(_, String text))) {
      problems.add(node.line(), where, "must be " + shape.allowed());
      return Optional.empty();
    }
    Optional<T> value = shape.read().apply(text);
    if (value.isEmpty()) {
      problems.add(
          node.line(), where, "'" + text + "' is not allowed; it must be " + shape.allowed());
    }
    return value;
  }

  /** Collects a nested mapping's raw values under dotted keys. */
  void flatten(String key, Map<String, String> into, Map<String, Integer> lines) {
    get(key).ifPresent(node -> flatten(node, "", at(key), into, lines));
  }

  private void flatten(
      YamlNode node,
      String prefix,
      String where,
      Map<String, String> into,
      Map<String, Integer> lines) {
    switch (node) {
      case YamlNode.Mapping inner ->
          inner
              .entries()
              .forEach(entry -> {
                String key = entry.key();
                lines.put(at(prefix, key), entry.line());
                flatten(entry.value(), at(prefix, key), at(where, key), into, lines);
              });
      case YamlNode.Scalar scalar when !prefix.isEmpty() -> into.put(prefix, scalar.text());
      case YamlNode.Nothing _ when prefix.isEmpty() -> {}
      case YamlNode.Scalar _, YamlNode.Nothing _, YamlNode.Sequence _ ->
          problems.add(
              node.line(),
              where,
              "must be a mapping of keys to single values, as in an agent's configuration");
    }
  }
}
