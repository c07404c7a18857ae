package io.weft.overlay.config;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the Helm chart's schema for {@code config}. It must accept all that the agent does. */
class ChartSchemaDocsTest {
  private static final Path FILE = Path.of("../packaging/helm/weft/values.schema.json");
  private static final String MARKER = "generates the rest of this file.\",\n";
  private static final String SCALAR = "'type': ['string', 'number', 'boolean']";
  private static final String SCALAR_OR_MAP = "'type': ['string', 'number', 'boolean', 'object']";

  @Test
  void theChartKnowsEveryKey() throws IOException {
    String text = Files.readString(FILE);
    assertThat(text).contains(MARKER);
    String expected =
        text.substring(0, text.indexOf(MARKER))
            + MARKER
            + config().replace('\'', '"').indent(6)
            + "    }\n  }\n}\n";
    if ("1".equals(System.getenv("WEFT_UPDATE_DOCS"))) {
      Files.writeString(FILE, expected);
    }
    assertThat(FILE).as("regenerate it with WEFT_UPDATE_DOCS=1").hasContent(expected);
  }

  /** The agent also accepts "section.key" at the top level. */
  private static String config() {
    Stream<String> sections =
        Schema.sections().stream()
            .sorted()
            .map(name -> "'%s': {\n".formatted(name) + object(keys(name + ".")).indent(2) + "}");
    return "'patternProperties': {'^(%s)[.]': {%s}},\n"
            .formatted(Schema.sections().stream().sorted().collect(joining("|")), SCALAR_OR_MAP)
        + object(Stream.concat(keys(""), sections));
  }

  private static String object(Stream<String> properties) {
    return "'type': ['object', 'null'],\n'additionalProperties': false,\n'properties': {\n"
        + properties.collect(joining(",\n")).indent(2)
        + "}";
  }

  private static Stream<String> keys(String prefix) {
    return Schema.KEYS.stream()
        .filter(
            key -> key.path().startsWith(prefix) && key.path().indexOf('.', prefix.length()) < 0)
        .map(
            key -> "'%s': {%s}".formatted(key.path().substring(prefix.length()), rule(key.type())));
  }

  private static String rule(ValueType type) {
    return switch (type) {
      case ValueType.Text _ -> SCALAR;
      case ValueType.Address _ -> "'type': 'string', 'pattern': '^[0-9a-fA-F:.]*$'";
      case ValueType.Flag _ -> "'$ref': '#/definitions/flag'";
      case ValueType.Duration _ -> "'$ref': '#/definitions/duration'";
      case ValueType.Whole(int min, int max) -> number(min, max, "");
      case ValueType.Size size ->
          number(size.zeroMeans().isEmpty() ? size.min() : 0, size.max(), "( ?B)?");
      case ValueType.Choice(List<String> words) when words.contains("true") ->
          "'anyOf': [{%s}, {%s}]".formatted(rule(new ValueType.Flag()), choice(words));
      case ValueType.Choice(List<String> words) -> choice(words);
      case ValueType.Texts list -> "'type': ['array', 'string'], 'maxItems': " + list.most();
      case ValueType.Pairs map -> "'type': ['object', 'string'], 'maxProperties': " + map.most();
    };
  }

  private static String number(int min, int max, String unit) {
    return "'type': ['integer', 'string'], 'minimum': %d, 'maximum': %d, 'pattern': '^[-+]?[0-9]+%s$'"
        .formatted(min, max, unit);
  }

  private static String choice(List<String> words) {
    return "'type': 'string', 'pattern': '(?i)^(%s)$'".formatted(String.join("|", words));
  }
}
