package io.weft.node.api;

import java.io.IOException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.cfg.MutableCoercionConfig;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.LogicalType;

/** The API's JSON encoding. */
public final class Json {
  /** For requests: rejects unknown keys, to catch typos. */
  private static final ObjectMapper STRICT =
      mapper()
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          // No coercion: 1.5 as an integer or 5 as a name is ambiguous.
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .withCoercionConfig(LogicalType.Textual, Json::onlyText)
          .annotationIntrospector(new RequiredPrimitives())
          .build();

  /** For responses: a newer agent may send unknown keys, and an older one may omit numbers. */
  private static final ObjectMapper TOLERANT =
      mapper()
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          // Prevents terminal escape injection by peers: JSON allows a raw U+009B.
          .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
          .build();

  /** An omitted number or flag would otherwise be read as 0 or false. */
  private static final class RequiredPrimitives extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    @Override
    public @Nullable Boolean hasRequiredMarker(MapperConfig<?> config, AnnotatedMember member) {
      return member.getRawType().isPrimitive()
          ? Boolean.TRUE
          : super.hasRequiredMarker(config, member);
    }
  }

  private Json() {}

  /** A manifest is one string, which only the size of the HTTP body limits. */
  private static JsonMapper.Builder mapper() {
    var limits = StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build();
    return JsonMapper.builder(JsonFactory.builder().streamReadConstraints(limits).build())
        .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
        .disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING);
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
    } catch (JacksonException e) {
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
    } catch (JacksonException e) {
      throw new ApiException(ErrorKind.USAGE, "invalid request body: " + describe(e), e);
    }
  }

  /**
   * Like {@link #request}, but rejects nulls and duplicate keys. For bodies in which an omitted key
   * widens access.
   */
  public static <T> T exactRequest(byte[] json, Class<T> type) {
    T read = request(json, type);
    try (JsonParser parser =
        STRICT.reader().with(StreamReadFeature.STRICT_DUPLICATE_DETECTION).createParser(json)) {
      while (parser.nextToken() != null) {
        if (parser.hasToken(JsonToken.VALUE_NULL)) {
          throw new ApiException(
              ErrorKind.USAGE,
              "the request body has null at %s; set a value or omit it"
                  .formatted(parser.streamReadContext().pathAsPointer()));
        }
      }
    } catch (JacksonException e) {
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

  /**
   * Parses a response, ignoring unknown keys.
   *
   * @throws IOException if it is invalid
   */
  public static <T> T answer(byte[] json, Class<T> type) throws IOException {
    try {
      return TOLERANT.readValue(json, type);
    } catch (JacksonException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Describes an error in JSON terms; Jackson's messages name Java classes. */
  private static String describe(JacksonException e) {
    return switch (e) {
      case UnrecognizedPropertyException unknown ->
          "unknown key '%s', expected one of %s"
              .formatted(
                  path(unknown),
                  unknown.getKnownPropertyIds().stream()
                      .map(String::valueOf)
                      .sorted()
                      .collect(Collectors.joining(", ")));
      case DatabindException mapping when mapping.getPath().isEmpty() ->
          "expected a single object with no trailing data";
      case MismatchedInputException wrong ->
          "'%s' must be %s".formatted(path(wrong), wanted(wrong.getTargetType()));
      case DatabindException _, InputCoercionException _ ->
          "'%s' cannot be read".formatted(path(e));
      default -> {
        TokenStreamLocation at = e.getLocation();
        yield at == null
            ? "it is not JSON"
            : "it is not JSON (line %d, column %d)".formatted(at.getLineNr(), at.getColumnNr());
      }
    };
  }

  private static String path(JacksonException e) {
    return e.getPath().stream()
        .map(step -> step.getPropertyName() == null ? "[]" : step.getPropertyName())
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
