package io.weft.node.http;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.weft.node.api.view.ErrorView;
import io.weft.node.api.view.SchemaName;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Derives the OpenAPI 3.1 document from the operations and the records they exchange. */
final class OpenApi {
  private final ObjectNode schemas = object();
  private final Map<String, Class<?>> named = new HashMap<>();

  private OpenApi() {}

  static JsonNode document(Collection<Operation> operations) {
    OpenApi api = new OpenApi();
    ObjectNode root = object().put("openapi", "3.1.0");
    root.putObject("info")
        .put("title", "Weft agent")
        .put("version", "1")
        .put("description", "The agent's API on its Unix socket.");
    ObjectNode paths = root.putObject("paths");
    for (Operation operation : operations) {
      paths
          .withObjectProperty(operation.path())
          .set(operation.httpMethod().toLowerCase(Locale.ROOT), api.describe(operation));
    }
    root.putObject("components").set("schemas", api.schemas);
    return root;
  }

  private ObjectNode describe(Operation operation) {
    Route route = operation.route();
    ObjectNode node =
        object()
            .put("operationId", operation.id())
            .put("summary", route.summary())
            .put("description", route.description());
    for (Parameter parameter : operation.method().getParameters()) {
      Param param = parameter.getAnnotation(Param.class);
      boolean required = RequestBinder.required(parameter);
      if (param == null) {
        content(
            node.putObject("requestBody").put("required", required), schema(parameter.getType()));
      } else {
        parameter(node, param.name(), param.description(), parameter.getType())
            .put("in", operation.inPath(param) ? "path" : "query")
            .put("required", required);
      }
    }
    ObjectNode responses = node.putObject("responses");
    ObjectNode success =
        content(
            responses.putObject("200").put("description", "Success"),
            schema(operation.responseType(), operation.method().getAnnotation(SchemaName.class)));
    content(
        responses.putObject("default").put("description", "The request failed"),
        schema(ErrorView.class));
    if (route.streamsEvents()) {
      parameter(node, "follow", "Stream events as they occur.", boolean.class).put("in", "query");
      success.putObject("text/event-stream").set("schema", schema(String.class));
    }
    return node;
  }

  private ObjectNode parameter(ObjectNode operation, String name, String description, Type type) {
    return operation
        .withArrayProperty("parameters")
        .addObject()
        .put("name", name)
        .put("description", description)
        .set("schema", schema(type));
  }

  private static ObjectNode content(ObjectNode message, ObjectNode schema) {
    ObjectNode content = message.putObject("content");
    content.putObject("application/json").set("schema", schema);
    return content;
  }

  private ObjectNode schema(Type type) {
    return schema(type, null);
  }

  private ObjectNode schema(Type type, @Nullable SchemaName name) {
    return switch (type) {
      case Class<?> c when c == String.class -> typed("string");
      case Class<?> c when c == int.class || c == Integer.class ->
          typed("integer").put("format", "int32");
      case Class<?> c when c == long.class || c == Long.class ->
          typed("integer").put("format", "int64");
      case Class<?> c when c == double.class || c == Double.class -> typed("number");
      case Class<?> c when c == boolean.class || c == Boolean.class -> typed("boolean");
      case Class<?> c when c == JsonNode.class -> typed("object");
      case Class<?> c when c.isEnum() -> typed("string");
      case Class<?> c when c.isRecord() ->
          reference(c, name == null ? c.getSimpleName() : name.value());
      case ParameterizedType p when Map.class.isAssignableFrom((Class<?>) p.getRawType()) ->
          typed("object").set("additionalProperties", schema(p.getActualTypeArguments()[1]));
      case ParameterizedType p when Collection.class.isAssignableFrom((Class<?>) p.getRawType()) ->
          typed("array").set("items", schema(p.getActualTypeArguments()[0], name));
      default -> throw new IllegalArgumentException("no schema for " + type);
    };
  }

  private ObjectNode reference(Class<?> type, String name) {
    Class<?> known = named.putIfAbsent(name, type);
    if (known == null) {
      ObjectNode record = schemas.putObject(name).put("type", "object");
      ObjectNode properties = record.putObject("properties");
      for (RecordComponent component : type.getRecordComponents()) {
        ObjectNode schema =
            schema(
                component.getGenericType(),
                component.getAccessor().getAnnotation(SchemaName.class));
        boolean nullable = RequestBinder.nullable(component.getAnnotatedType());
        JsonProperty renamed = component.getAccessor().getAnnotation(JsonProperty.class);
        String key =
            renamed == null || renamed.value().isEmpty() ? component.getName() : renamed.value();
        properties.set(key, nullable ? orNull(schema) : schema);
        if (!nullable) {
          record.withArrayProperty("required").add(key);
        }
      }
    } else if (known != type) {
      throw new IllegalStateException(known + " and " + type + " have the same schema name");
    }
    return object().put("$ref", "#/components/schemas/" + name);
  }

  private static ObjectNode orNull(ObjectNode schema) {
    if (schema.has("$ref")) {
      return object().set("anyOf", schema.arrayNode().add(schema).add(typed("null")));
    }
    return schema.set("type", schema.arrayNode().add(schema.get("type")).add("null"));
  }

  private static ObjectNode typed(String type) {
    return object().put("type", type);
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
