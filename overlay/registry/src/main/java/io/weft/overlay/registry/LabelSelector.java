package io.weft.overlay.registry;

import io.weft.overlay.registry.proto.NetworkPolicy;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints that have all of these labels and meet all expressions; with neither, all
 * endpoints.
 */
public record LabelSelector(SortedMap<String, String> labels, List<Expression> expressions) {
  /** Matches every endpoint. */
  public static final LabelSelector ALL = new LabelSelector(new TreeMap<>());

  public LabelSelector {
    labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    expressions = List.copyOf(expressions);
  }

  /** Creates a selector without expressions. */
  public LabelSelector(SortedMap<String, String> labels) {
    this(labels, List.of());
  }

  /** How an expression tests a label. */
  public enum Operator {
    IN("In"),
    NOT_IN("NotIn"),
    EXISTS("Exists"),
    DOES_NOT_EXIST("DoesNotExist");

    private final String text;

    Operator(String text) {
      this.text = text;
    }

    /** Reads the Kubernetes spelling. */
    public static Operator parse(String text) {
      return Stream.of(values())
          .filter(operator -> operator.text.equals(text))
          .findFirst()
          .orElseThrow(() ->
              new IllegalArgumentException(
                  "'" + text + "' is not an operator: use In, NotIn, Exists or DoesNotExist"));
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /** An entry of Kubernetes' {@code matchExpressions}. */
  public record Expression(String key, Operator operator, List<String> values) {
    /** Checks that the values suit the operator. */
    public Expression {
      values = List.copyOf(values);
      if (values.isEmpty() == (operator == Operator.IN || operator == Operator.NOT_IN)) {
        throw new IllegalArgumentException(
            "operator "
                + operator
                + (values.isEmpty()
                    ? " needs at least one entry in 'values'"
                    : " takes no 'values'; remove them"));
      }
    }

    /** An image's label never satisfies it, but does fail one that excludes that label. */
    private boolean matches(Function<String, @Nullable String> labels) {
      String own = labels.apply(key);
      return own != null
          ? matches(own)
          : matches((String) null) && matches(labels.apply(PolicyLabels.IMAGE + key));
    }

    private boolean matches(@Nullable String value) {
      return switch (operator) {
        case IN -> value != null && values.contains(value);
        case NOT_IN -> value == null || !values.contains(value);
        case EXISTS -> value != null;
        case DOES_NOT_EXIST -> value == null;
      };
    }

    @Override
    public String toString() {
      return switch (operator) {
        case IN -> key + " in (" + String.join(",", values) + ")";
        case NOT_IN -> key + " notin (" + String.join(",", values) + ")";
        case EXISTS -> key;
        case DOES_NOT_EXIST -> "!" + key;
      };
    }
  }

  /** Whether this selector matches an endpoint with these labels. */
  public boolean matches(Map<String, String> of) {
    return matches(of::get);
  }

  /** Like {@link #matches(Map)}, for the labels of {@link PolicyLabels#inNetwork}. */
  public boolean matchesIn(String network, Map<String, String> of) {
    return matches(key ->
        key.equals(PolicyLabels.NAMESPACE_NAME) ? of.getOrDefault(key, network) : of.get(key));
  }

  private boolean matches(Function<String, @Nullable String> values) {
    for (Map.Entry<String, String> label : labels.entrySet()) {
      if (!label.getValue().equals(values.apply(label.getKey()))) {
        return false;
      }
    }
    return expressions.isEmpty() || expressions.stream().allMatch(e -> e.matches(values));
  }

  /** 128 bits that identify this selector on every host and across restarts. */
  public String id() {
    return Blob.sha256(encode().toByteArray()).toString().substring(0, 32);
  }

  /** In the syntax of {@code kubectl --selector}. */
  @Override
  public String toString() {
    return equals(ALL)
        ? "all endpoints"
        : Stream.concat(labels.entrySet().stream(), expressions.stream())
            .map(Object::toString)
            .collect(Collectors.joining(","));
  }

  public NetworkPolicy.Labels encode() {
    NetworkPolicy.Labels.Builder proto = NetworkPolicy.Labels.newBuilder();
    labels.forEach((key, value) -> proto.addLabelsBuilder().setKey(key).setValue(value));
    expressions.forEach(e ->
        proto
            .addExpressionsBuilder()
            .setKey(e.key())
            .setOperator(e.operator().toString())
            .addAllValues(e.values()));
    return proto.build();
  }
}
