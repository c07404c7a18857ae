package io.weft.node.api;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.cfg.MutableCoercionConfig;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.LogicalType;
import java.io.IOException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The API's JSON encoding. */
public final class Json {
  /** For requests: rejects unknown keys, to catch typos. */
  private static final ObjectMapper STRICT =
      mapper()
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          // No coercion: 1.5 as an integer or 5 as a name is ambiguous.
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .withCoercionConfig(LogicalType.Textual, Json::onlyText)
          .build();

  /** For responses: a newer agent may send unknown keys. */
  private static final ObjectMapper TOLERANT =
      mapper()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          // Prevents terminal escape injection by peers: JSON allows a raw U+009B.
          .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
          .build();

  private Json() {}

  /** A manifest is one string, which only the size of the HTTP body limits. */
  private static JsonMapper.Builder mapper() {
    var limits = StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build();
    return JsonMapper.builder(JsonFactory.builder().streamReadConstraints(limits).build());
  }

  private static void onlyText(MutableCoercionConfig config) {
    config
        .setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
        .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
        .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail);
  }

  /** Serializes on one line. */
  public static byte[] bytes(Object value) {
    try {
      return TOLERANT.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot serialize as JSON: " + value.getClass(), e);
    }
  }

  public static String line(Object value) {
    return new String(bytes(value), java.nio.charset.StandardCharsets.UTF_8);
  }

  /**
   * Parses a request.
   *
   * @throws ApiException of kind USAGE if it is invalid
   */
  public static <T> T request(byte[] json, Class<T> type) {
    try {
      T read = STRICT.readValue(json, type);
      if (read == null) {
        throw new ApiException(ErrorKind.USAGE, "the request body is null; it must be an object");
      }
      return read;
    } catch (JsonProcessingException e) {
      throw new ApiException(ErrorKind.USAGE, "invalid request body: " + describe(e), e);
    } catch (IOException e) {
      throw new ApiException(ErrorKind.USAGE, "the request body cannot be read", e);
    }
  }

  /**
   * Like {@link #request}, but rejects nulls and duplicate keys. For bodies in which an omitted key
   * widens access.
   */
  public static <T> T exactRequest(byte[] json, Class<T> type) {
    T read = request(json, type);
    try (JsonParser parser = STRICT.createParser(json)) {
      parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
      while (parser.nextToken() != null) {
        if (parser.hasToken(JsonToken.VALUE_NULL)) {
          throw new ApiException(
              ErrorKind.USAGE,
              "the request body has null at %s; set a value or omit it"
                  .formatted(parser.getParsingContext().pathAsPointer()));
        }
      }
    } catch (IOException e) {
      // The first parse caught all other errors.
      throw new ApiException(
          ErrorKind.USAGE, "the request body has a duplicate key; remove one", e);
    }
    return read;
  }

  /** Converts between a view and its JSON tree. */
  public static <T> T convert(Object value, Class<T> type) {
    return TOLERANT.convertValue(value, type);
  }

  /** Parses a response, ignoring unknown keys. */
  public static <T> T answer(byte[] json, Class<T> type) throws IOException {
    return TOLERANT.readValue(json, type);
  }

  /** Describes an error in JSON terms; Jackson's messages name Java classes. */
  private static String describe(JsonProcessingException e) {
    return switch (e) {
      case UnrecognizedPropertyException unknown ->
          "unknown key '%s', expected one of %s"
              .formatted(
                  path(unknown),
                  unknown.getKnownPropertyIds().stream()
                      .map(String::valueOf)
                      .sorted()
                      .collect(Collectors.joining(", ")));
      case JsonMappingException mapping when mapping.getPath().isEmpty() ->
          "expected a single object with no trailing data";
      case MismatchedInputException wrong ->
          "'%s' must be %s".formatted(path(wrong), wanted(wrong.getTargetType()));
      case JsonMappingException mapping -> "'%s' cannot be read".formatted(path(mapping));
      default -> {
        JsonLocation at = e.getLocation();
        yield at == null
            ? "it is not JSON"
            : "it is not JSON (line %d, column %d)".formatted(at.getLineNr(), at.getColumnNr());
      }
    };
  }

  private static String path(JsonMappingException e) {
    return e.getPath().stream()
        .map(step -> step.getFieldName() == null ? "[]" : step.getFieldName())
        .collect(Collectors.joining("."));
  }

  private static String wanted(@Nullable Class<?> type) {
    if (type == String.class) {
      return "a text";
    }
    if (type == boolean.class || type == Boolean.class) {
      return "true or false";
    }
    return type != null && (type.isPrimitive() || Number.class.isAssignableFrom(type))
        ? "a whole number"
        : "an object";
  }
}
