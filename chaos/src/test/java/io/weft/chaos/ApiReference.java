package io.weft.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/** Generates docs/reference/api.md from the agent's OpenAPI document. */
final class ApiReference {
  private static final String DOCUMENT = "docs/reference/openapi.json";
  private static final String HEAD =
      """
      # HTTP API

      [Generated](README.md#regenerating) from [openapi.json](openapi.json).
      The agent serves JSON over HTTP on its Unix socket:

          curl --unix-socket /run/weft/weft.sock http://localhost/v1/status

      A failed request returns an [ErrorView](#errorview) with one of these
      [status codes](README.md#exit-codes). A `?` marks an optional parameter, or a field that may be absent or null.

      ## Routes

      | Route | Purpose | Query | Request body | Response |
      |---|---|---|---|---|
      """;

  private ApiReference() {}

  static String markdown() throws IOException {
    JsonNode api = new ObjectMapper().readTree(Files.readString(Path.of("..", DOCUMENT)));
    StringBuilder page = new StringBuilder(HEAD);
    for (var path : api.path("paths").properties()) {
      for (var method : path.getValue().properties()) {
        page.append(route(method.getKey(), path.getKey(), method.getValue()));
      }
    }
    page.append("\n## Types\n");
    api.at("/components/schemas").properties().stream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(schema -> page.append(fields(schema.getKey(), schema.getValue())));
    return page.toString();
  }

  private static String route(String method, String path, JsonNode operation) {
    StringJoiner query = new StringJoiner(", ");
    for (JsonNode parameter : operation.path("parameters")) {
      if (parameter.path("in").asText().equals("query")) {
        query.add(name(parameter.path("name").asText(), parameter.path("required").asBoolean()));
      }
    }
    StringJoiner responses = new StringJoiner(", ");
    operation.path("responses").properties().stream()
        .filter(response -> response.getKey().startsWith("2"))
        .forEach(response -> responses.add(body(response.getValue())));
    return "| `%s %s` | %s | %s | %s | %s |\n"
        .formatted(
            method.toUpperCase(Locale.ROOT),
            path,
            operation.path("summary").asText(),
            query,
            body(operation.path("requestBody")),
            responses);
  }

  private static String body(JsonNode body) {
    StringJoiner forms = new StringJoiner(" or ");
    for (var form : body.path("content").properties()) {
      boolean json = form.getKey().equals("application/json");
      forms.add(json ? type(form.getValue().path("schema")) : "`" + form.getKey() + "`");
    }
    return forms.toString();
  }

  private static String fields(String title, JsonNode schema) {
    StringBuilder table = new StringBuilder("\n### " + title + "\n\n| Field | Type |\n|---|---|\n");
    for (var field : schema.path("properties").properties()) {
      boolean required =
          schema.path("required").valueStream().anyMatch(n -> n.asText().equals(field.getKey()));
      table.append(
          "| %s | %s |\n".formatted(name(field.getKey(), required), type(field.getValue())));
    }
    return table.toString();
  }

  private static String name(String name, boolean required) {
    return "`" + name + "`" + (required ? "" : "?");
  }

  private static String type(JsonNode schema) {
    if (schema.has("anyOf")) {
      return type(schema.at("/anyOf/0"));
    }
    if (schema.has("$ref")) {
      String name = schema.path("$ref").asText().replaceFirst(".*/", "");
      return "[%s](#%s)".formatted(name, name.toLowerCase(Locale.ROOT));
    }
    if (schema.has("items")) {
      return "array of " + type(schema.path("items"));
    }
    if (schema.has("additionalProperties")) {
      return "map of " + type(schema.path("additionalProperties"));
    }
    JsonNode type = schema.required("type");
    return (type.isArray() ? type.get(0) : type).asText();
  }
}
