package io.weft.node.cli.common;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The {@code --filter} conditions of a list. As in Docker, values of one key are alternatives. */
public final class ItemFilter implements Predicate<JsonNode> {
  static final String HELP =
      "Filter by a JSON key, host or label: KEY=VALUE, KEY!=VALUE or label=K[=V]; name= matches a substring. May be repeated.";

  /**
   * The shortest accepted ID prefix. A shorter prefix of a hexadecimal ID could be a host name such
   * as "db".
   */
  public static final int MIN_ID_PREFIX = 4;

  private static final Pattern SYNTAX = Pattern.compile("(\\w+)(!?)=(.*)");

  private final ResourceType type;
  private final UnaryOperator<String> hostName;
  private final Map<String, Predicate<JsonNode>> conditions = new HashMap<>();

  public ItemFilter(ResourceType type, List<String> filters, UnaryOperator<String> hostName) {
    this.type = type;
    this.hostName = hostName;
    for (String filter : filters) {
      Matcher parts = SYNTAX.matcher(filter);
      if (!parts.matches()) {
        throw new ApiException(
            ErrorKind.USAGE, "invalid filter '" + filter + "': use KEY=VALUE or KEY!=VALUE");
      }
      String field = field(parts.group(1));
      String wanted = parts.group(3);
      boolean negated = !parts.group(2).isEmpty();
      // Negations and labels must all hold, so each is a group of its own.
      String group = negated || field.equals("labels") ? filter : field;
      Predicate<JsonNode> equal = item -> matches(field, item.path(field), wanted);
      Predicate<JsonNode> partOfName =
          item -> field.equals("name") && item.path(field).asString("").contains(wanted);
      conditions.merge(group, negated ? equal.negate() : equal.or(partOfName), Predicate::or);
    }
  }

  @Override
  public boolean test(JsonNode item) {
    return conditions.values().stream().allMatch(condition -> condition.test(item));
  }

  private String field(String key) {
    String field =
        switch (key) {
          case "label" -> "labels";
          case "host" -> type.hostField;
          default -> key;
        };
    List<String> fields =
        Stream.of(type.item.getRecordComponents()).map(RecordComponent::getName).toList();
    if (!fields.contains(field)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "%s cannot be filtered by '%s': use one of %s"
              .formatted(type.plural, key, String.join(", ", fields)));
    }
    return field;
  }

  private boolean matches(String field, JsonNode value, String wanted) {
    if (value.isArray()) {
      return value.valueStream().anyMatch(element -> matches(field, element, wanted));
    }
    if (value.isObject()) {
      String[] entry = wanted.split("=", 2);
      return value.has(entry[0])
          && (entry.length == 1 || value.path(entry[0]).asString("").equals(entry[1]));
    }
    String text = value.asString("");
    return text.equals(wanted)
        || (type.isId(field) && wanted.length() >= MIN_ID_PREFIX && text.startsWith(wanted))
        || (field.equals(type.hostField) && hostName.apply(text).equals(wanted));
  }
}
