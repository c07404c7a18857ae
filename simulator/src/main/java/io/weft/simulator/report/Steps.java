package io.weft.simulator.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.weft.simulator.fleet.ServiceStep;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;

/**
 * The service's steps that lead up to a failure. Payloads are decoded only when the report is
 * rendered, so that the test's decoder cannot affect a run.
 */
final class Steps {
  private static final int MAX_STEPS = 20_000;
  private static final int MAX_STEPS_AFTER_FOCUS = 1_000;
  private static final long MAX_PAYLOAD_BYTES = 64 << 20;
  private static final int MAX_TEXT_CHARS = 120;
  private static final int MAX_DECODED_CHARS = 1_000;
  private static final int MAX_HEX_BYTES = 24;

  /** A step with its payload as text. */
  record Row(long atNanos, int host, int from, String kind, String name, String detail) {}

  /** Older steps, whose payloads are reduced to previews to bound memory. */
  private final Deque<Row> previewed = new ArrayDeque<>();

  private final Deque<ServiceStep> recent = new ArrayDeque<>();
  private ServiceStep.Decoder decoder = (_, _, _) -> null;
  private long payloadBytes;
  private long focusNanos = Long.MAX_VALUE;
  private long afterFocus;
  private long earlierLeftOut;

  void decodeWith(ServiceStep.Decoder payloads) {
    decoder = payloads;
  }

  void focusOn(long nanos) {
    focusNanos = nanos;
  }

  void add(ServiceStep step) {
    if (step.atNanos() > focusNanos && ++afterFocus > MAX_STEPS_AFTER_FOCUS) {
      return;
    }
    recent.addLast(step);
    payloadBytes += size(step);
    while (payloadBytes > MAX_PAYLOAD_BYTES || recent.size() > MAX_STEPS) {
      ServiceStep oldest = recent.removeFirst();
      payloadBytes -= size(oldest);
      previewed.addLast(row(oldest, (_, _, _) -> null));
    }
    if (previewed.size() + recent.size() > MAX_STEPS) {
      previewed.removeFirst();
      earlierLeftOut++;
    }
  }

  List<Row> rows() {
    Deque<Row> rows = new ArrayDeque<>(previewed);
    List.copyOf(recent).forEach(step -> rows.add(row(step, decoder)));
    return List.copyOf(rows);
  }

  long earlierLeftOut() {
    return earlierLeftOut;
  }

  long laterLeftOut() {
    return Math.max(0, afterFocus - MAX_STEPS_AFTER_FOCUS);
  }

  /** Whether every step still has its payload. */
  boolean complete() {
    return earlierLeftOut == 0 && previewed.isEmpty();
  }

  private static int size(ServiceStep step) {
    return step.payload() == null ? 0 : step.payload().size();
  }

  private static Row row(ServiceStep step, ServiceStep.Decoder decoder) {
    String text = step.payload() == null ? "" : decode(step, step.payload(), decoder);
    return new Row(
        step.atNanos(), step.host(), step.from(), step.kind(), step.name(), step.detail() + text);
  }

  private static String decode(
      ServiceStep step, ServiceStep.Payload payload, ServiceStep.Decoder decoder) {
    try {
      Object decoded =
          decoder.decode(step.kind().replace(" sent", ""), step.name(), payload.bytes());
      return decoded == null ? preview(payload.bytes()) : shorten(decoded.toString());
    } catch (Exception | Error e) {
      return preview(payload.bytes()) + " (the decoder threw " + shorten(e.toString()) + ")";
    }
  }

  private static String shorten(String text) {
    return text.length() <= MAX_DECODED_CHARS ? text : text.substring(0, MAX_DECODED_CHARS) + "…";
  }

  /** The start of a payload, as text if it is printable UTF-8 and otherwise in hexadecimal. */
  private static String preview(byte[] payload) {
    String text = new String(payload, UTF_8);
    String cut = "… (" + payload.length + " bytes)";
    if (ByteString.copyFrom(payload).isValidUtf8()
        && text.chars().noneMatch(c -> c < ' ' && c != '\n' && c != '\t')) {
      return text.codePointCount(0, text.length()) <= MAX_TEXT_CHARS
          ? '"' + text + '"'
          : '"' + text.substring(0, text.offsetByCodePoints(0, MAX_TEXT_CHARS)) + cut;
    }
    return "0x"
        + HexFormat.of().formatHex(payload, 0, Math.min(payload.length, MAX_HEX_BYTES))
        + (payload.length > MAX_HEX_BYTES ? cut : "");
  }
}
