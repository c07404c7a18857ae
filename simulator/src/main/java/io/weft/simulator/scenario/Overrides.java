package io.weft.simulator.scenario;

import io.weft.overlay.config.ConfigLoader;
import io.weft.overlay.input.InputException;
import io.weft.overlay.input.YamlDocument;
import io.weft.overlay.input.YamlNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Replaces fields of a scenario's YAML before it is parsed, so that the parser checks them. */
public final class Overrides {
  private static final String CONFIG = "config";
  private static final Pattern PATH = Pattern.compile("[\\w-]+(\\.[\\w/-]+|\\[\\d{1,6}]){0,16}");

  private Overrides() {}

  /**
   * Parses a valid scenario's text with other values.
   *
   * @param values by path, such as {@code faults[0].for}; a path that starts with no scenario field
   *     is an agent setting
   * @throws InputException for the first invalid path or value
   */
  public static Scenario apply(String text, String name, Map<String, String> values) {
    // Sorted, so that a field is replaced before the fields inside it.
    SortedMap<String, String> byPath = new TreeMap<>();
    values.forEach((key, value) -> {
      if (byPath.put(qualified(key), value) != null) {
        throw invalid(qualified(key) + " is given twice; remove one");
      }
    });
    YamlNode root = YamlDocument.parse(text).root();
    for (var entry : byPath.entrySet()) {
      root = replace(root, "", steps(entry.getKey()), value(entry.getKey(), entry.getValue()));
    }
    return switch (ScenarioParser.parse(root, name)) {
      case ScenarioResult.Valid valid -> valid.scenario();
      case ScenarioResult.Invalid(var errors) ->
          throw invalid(errors.getFirst().path() + ": " + errors.getFirst().message());
    };
  }

  private static String qualified(String key) {
    if (!PATH.matcher(key).matches()) {
      throw invalid(
          "'" + key + "' is not a field; use a form such as network.loss or faults[0].for");
    }
    if (key.equals("seed")) {
      throw invalid("the seed has its own option; see --help");
    }
    String first = steps(key).getFirst();
    if (ScenarioParser.KEYS.contains(first)) {
      return key;
    }
    if (!ConfigLoader.isKnown(first)) {
      throw invalid(
          "'%s' is neither an agent setting nor a scenario field (%s)"
              .formatted(first, String.join(", ", ScenarioParser.KEYS)));
    }
    return CONFIG + "." + key;
  }

  private static List<String> steps(String path) {
    return List.of(path.split("\\.|(?=\\[)", -1));
  }

  private static YamlNode value(String path, String text) {
    // A setting is never a list, but may be an address such as [::1]:7941.
    if (!text.startsWith("{") && (!text.startsWith("[") || path.contains(CONFIG + "."))) {
      return new YamlNode.Scalar(1, text);
    }
    YamlDocument document = YamlDocument.parse(text);
    if (!document.duplicates().isEmpty()) {
      throw invalid(path + ": '" + document.duplicates().getFirst().key() + "' is set twice");
    }
    return document.root();
  }

  private static YamlNode replace(YamlNode node, String path, List<String> steps, YamlNode value) {
    if (steps.isEmpty()) {
      return value;
    }
    String step = steps.getFirst();
    List<String> rest = steps.subList(1, steps.size());
    if (step.startsWith("[")) {
      List<YamlNode> items = new ArrayList<>(items(node, path));
      int index = Integer.parseInt(step.substring(1, step.length() - 1));
      if (index == items.size() && rest.isEmpty()) {
        items.add(value);
      } else if (index < items.size()) {
        items.set(index, replace(items.get(index), path + step, rest, value));
      } else {
        throw invalid(
            "%s%s does not exist; the list's length is %d, and indexes start at 0"
                .formatted(path, step, items.size()));
      }
      return new YamlNode.Sequence(node.line(), items);
    }
    List<YamlNode.Entry> entries = new ArrayList<>(entries(node, path));
    YamlNode old =
        entries.stream()
            .filter(entry -> entry.key().equals(step))
            .map(YamlNode.Entry::value)
            .findFirst()
            .orElse(new YamlNode.Nothing(1));
    if (path.endsWith(CONFIG)) {
      // Settings may be nested or dotted, and the last spelling wins.
      entries.add(new YamlNode.Entry(1, String.join(".", steps), value));
    } else {
      entries.removeIf(entry -> entry.key().equals(step));
      entries.add(new YamlNode.Entry(1, step, replace(old, Section.at(path, step), rest, value)));
    }
    return new YamlNode.Mapping(node.line(), entries);
  }

  private static List<YamlNode> items(YamlNode node, String path) {
    return switch (node) {
      case YamlNode.Sequence sequence -> sequence.items();
      case YamlNode.Nothing _ -> List.of();
      case YamlNode.Scalar _, YamlNode.Mapping _ ->
          throw invalid(path + " is not a list in this scenario; replace it as a whole");
    };
  }

  private static List<YamlNode.Entry> entries(YamlNode node, String path) {
    return switch (node) {
      case YamlNode.Mapping mapping -> mapping.entries();
      case YamlNode.Nothing _ -> List.of();
      case YamlNode.Sequence _ ->
          throw invalid(path + " is a list; name an entry, such as " + path + "[0]");
      case YamlNode.Scalar _ ->
          throw invalid(path + " is a single value in this scenario; replace it as a whole");
    };
  }

  private static InputException invalid(String message) {
    return new InputException(1, message);
  }
}
