package io.weft.node.metrics;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Sets OTLP's flag "no recorded value" on the points of ended series, which Micrometer cannot do.
 * Prometheus then drops the series at once. The field numbers are those of OTLP's metrics.proto.
 */
final class StaleMarkers {
  /** The value of an ended series. A receiver that ignores the flag stores 0. */
  static final double ENDED = -0.0;

  private static final int RESOURCES = 1;
  private static final int SCOPES = 2;
  private static final int METRICS = 2;
  private static final int NAME = 1;
  private static final int GAUGE = 5;
  private static final int POINTS = 1;
  private static final int AS_DOUBLE = 4;
  private static final int FLAGS = 8;
  private static final int NO_RECORDED_VALUE = 1;

  private StaleMarkers() {}

  /** Marks the ended series of these gauges in an export request. */
  static byte[] add(byte[] request, Set<String> gauges) {
    UnaryOperator<UnknownFieldSet> markMetric =
        metric ->
            metric.getField(NAME).getLengthDelimitedList().stream()
                    .anyMatch(name -> gauges.contains(name.toStringUtf8()))
                ? edit(metric, List.of(GAUGE, POINTS), StaleMarkers::markPoint)
                : metric;
    return edit(
            parse(ByteString.copyFrom(request)), List.of(RESOURCES, SCOPES, METRICS), markMetric)
        .toByteArray();
  }

  private static UnknownFieldSet markPoint(UnknownFieldSet point) {
    if (!point.getField(AS_DOUBLE).getFixed64List().contains(Double.doubleToLongBits(ENDED))) {
      return point;
    }
    return point.toBuilder()
        .addField(AS_DOUBLE, UnknownFieldSet.Field.newBuilder().addFixed64(0).build())
        .mergeVarintField(FLAGS, NO_RECORDED_VALUE)
        .build();
  }

  /** Changes every message at the end of a path of field numbers. */
  private static UnknownFieldSet edit(
      UnknownFieldSet message, List<Integer> path, UnaryOperator<UnknownFieldSet> change) {
    if (path.isEmpty()) {
      return change.apply(message);
    }
    var field = UnknownFieldSet.Field.newBuilder();
    for (ByteString child : message.getField(path.getFirst()).getLengthDelimitedList()) {
      field.addLengthDelimited(
          edit(parse(child), path.subList(1, path.size()), change).toByteString());
    }
    return message.toBuilder().addField(path.getFirst(), field.build()).build();
  }

  private static UnknownFieldSet parse(ByteString bytes) {
    try {
      return UnknownFieldSet.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }
}
