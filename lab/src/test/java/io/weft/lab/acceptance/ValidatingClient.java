package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.weft.node.api.ApiClient;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Calls an agent by operation ID, and validates each exchange against the document it serves. */
final class ValidatingClient {
  private record Definition(String method, String path, JsonNode spec) {}

  private static final String SCHEMA = "/content/application~1json/schema";
  private static final SchemaRegistry SCHEMAS =
      SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);

  private final ApiClient client;
  private final JsonNode document;
  private final Map<String, Definition> operations = new TreeMap<>();

  ValidatingClient(ApiClient client) {
    this.client = client;
    document = client.get("/v1/openapi.json", JsonNode.class);
    // The published schemas allow keys of later versions; this version must declare all of its own.
    document
        .at("/components/schemas")
        .forEach(s -> ((ObjectNode) s).put("additionalProperties", false));
    for (var path : document.path("paths").properties()) {
      for (var method : path.getValue().properties()) {
        operations.put(
            method.getValue().path("operationId").asString(),
            new Definition(
                method.getKey().toUpperCase(Locale.ROOT), path.getKey(), method.getValue()));
      }
    }
  }

  /** The IDs of all GET operations. */
  List<String> reads() {
    return operations.keySet().stream()
        .filter(id -> definition(id).method().equals("GET"))
        .toList();
  }

  /** Calls an operation with a query ("?a=b"), a JSON body in single quotes, or a path variable. */
  JsonNode call(String id, String argument) throws IOException {
    Definition operation = definition(id);
    JsonNode body = null;
    if (argument.startsWith("{")) {
      body = new ObjectMapper().readTree(argument.replace('\'', '"'));
      assertThat(violations(id, "/requestBody", body)).as(id).isEmpty();
    }
    String path =
        argument.startsWith("?")
            ? operation.path() + argument
            : operation.path().replaceFirst("\\{.*}", argument);
    JsonNode response = client.call(operation.method(), path, body, JsonNode.class);
    assertThat(violations(id, "/responses/200", response)).as(id).isEmpty();
    return response;
  }

  List<com.networknt.schema.Error> violations(String id, String message, JsonNode json) {
    ObjectNode schema = definition(id).spec().requiredAt(message + SCHEMA).asObject().deepCopy();
    schema.set("components", document.path("components"));
    return SCHEMAS.getSchema(schema.toString()).validate(json.toString(), InputFormat.JSON);
  }

  private Definition definition(String id) {
    return Objects.requireNonNull(operations.get(id), id);
  }
}
