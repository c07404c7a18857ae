package io.weft.node.http;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.Json;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts a request to the arguments of its operation, refusing what their types exclude. */
final class RequestBinder {
  private record Field(String name, Method accessor, boolean nullable) {}

  /** Caches each type's fields, because reflection builds new accessors on each call. */
  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return Stream.of(type.getRecordComponents())
              .map(c -> new Field(c.getName(), c.getAccessor(), nullable(c.getAnnotatedType())))
              .toList();
        }
      };

  private RequestBinder() {}

  static List<@Nullable Object> arguments(
      Operation operation, String variable, Map<String, String> query, byte[] body) {
    List<@Nullable Object> arguments = new ArrayList<>();
    for (Parameter parameter : operation.method().getParameters()) {
      Param param = parameter.getAnnotation(Param.class);
      if (param == null) {
        arguments.add(body(parameter, body, operation.route().exactBody()));
      } else {
        String text = operation.inPath(param) ? variable : query.get(param.name());
        arguments.add(scalar(parameter, param, text));
      }
    }
    return arguments;
  }

  static boolean nullable(AnnotatedType type) {
    return type.isAnnotationPresent(Nullable.class);
  }

  static boolean required(Parameter parameter) {
    return !parameter.getType().isPrimitive() && !nullable(parameter.getAnnotatedType());
  }

  static long number(String name, String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new ApiException(ErrorKind.USAGE, name + " must be an integer, not '" + text + "'", e);
    }
  }

  private static @Nullable Object scalar(Parameter parameter, Param param, @Nullable String text) {
    String name = param.name();
    if (parameter.getType() == long.class) {
      return text == null ? 0 : inRange(param, number(name, text));
    }
    if (parameter.getType() == boolean.class) {
      if (text != null && !text.equals("true") && !text.equals("false")) {
        throw invalid(name + " must be true or false");
      }
      return Boolean.parseBoolean(text);
    }
    if (text == null && required(parameter)) {
      throw invalid("the request is missing the query parameter '" + name + "'");
    }
    return text;
  }

  private static long inRange(Param param, long value) {
    if (value < param.min()) {
      throw invalid(param.name() + " must be at least " + param.min());
    }
    if (value > param.max()) {
      throw invalid(param.name() + " must be at most " + param.max());
    }
    return value;
  }

  private static @Nullable Object body(Parameter parameter, byte[] json, boolean exact) {
    if (json.length == 0 && !required(parameter)) {
      return null;
    }
    Class<?> type = parameter.getType();
    Object body = exact ? Json.exactRequest(json, type) : Json.request(json, type);
    refuseNulls("body", body);
    return body;
  }

  private static void refuseNulls(String name, @Nullable Object value) {
    switch (value) {
      case null -> throw invalid("'" + name + "' must not contain null");
      case Collection<?> items -> items.forEach(item -> refuseNulls(name, item));
      case Map<?, ?> labels ->
          labels.forEach((key, label) -> {
            if (label == null) {
              throw invalid("label '" + key + "' has no value; set one or omit the label");
            }
          });
      case Record record -> {
        for (Field component : FIELDS.get(record.getClass())) {
          Object field = invoke(component.accessor(), record, List.of());
          if (field != null) {
            refuseNulls(component.name(), field);
          } else if (!component.nullable()) {
            throw invalid("the request is missing the key '" + component.name() + "'");
          }
        }
      }
      default -> {}
    }
  }

  static Object invoke(Method method, Object target, List<? extends @Nullable Object> arguments) {
    try {
      return method.invoke(target, arguments.toArray());
    } catch (ReflectiveOperationException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException("cannot invoke " + method, e);
    }
  }

  private static ApiException invalid(String message) {
    return new ApiException(ErrorKind.USAGE, message);
  }
}
