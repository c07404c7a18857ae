package io.weft.simulator.history;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Histories as JSON lines: {@code index, time, process, type, f, value, error}, in this order.
 * {@code time} is in nanoseconds since the run began. {@code value} and {@code error} are always
 * written, as null when there is none, so that every line has the same keys.
 */
public final class HistoryCodec {
  /** The limit on a history's length, far above that of any real run. */
  public static final int MAX_OPERATIONS = 10_000_000;

  private static final ObjectMapper JSON =
      JsonMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  private HistoryCodec() {}

  /** Formats one line, without a terminator. */
  public static String format(Operation operation) {
    ObjectNode node = JSON.createObjectNode();
    node.put("index", operation.index());
    node.put("time", operation.timeNanos());
    node.put("process", operation.process());
    node.put("type", operation.type().word());
    node.put("f", operation.f());
    node.set("value", operation.value());
    node.put("error", operation.error());
    return node.toString();
  }

  /**
   * Parses one line.
   *
   * @param lineNumber from 1, for error messages
   * @throws MalformedHistoryException if it is not a valid operation
   */
  public static Operation parse(String line, int lineNumber) {
    JsonNode node;
    try {
      node = JSON.readTree(line);
    } catch (JacksonException e) {
      throw bad(lineNumber, "is not a JSON object: " + e.getOriginalMessage());
    }
    if (!node.isObject()) {
      throw bad(lineNumber, "is not a JSON object");
    }
    String word = text(node, "type", lineNumber);
    OperationType type =
        OperationType.ofWord(word)
            .orElseThrow(
                () -> bad(lineNumber, "type is '" + word + "', not one of invoke, ok, fail, info"));
    JsonNode value = node.get("value");
    JsonNode error = node.get("error");
    return new Operation(
        number(node, "index", lineNumber),
        number(node, "time", lineNumber),
        text(node, "process", lineNumber),
        type,
        text(node, "f", lineNumber),
        value == null || value.isNull() ? null : value,
        error == null || error.isNull() ? null : error.asString(""));
  }

  /** Creates or replaces a history file. */
  public static void write(Path file, List<Operation> history) throws IOException {
    try (Writer writer = Files.newBufferedWriter(file, StandardCharsets.UTF_8)) {
      for (Operation operation : history) {
        writer.write(format(operation));
        writer.write('\n');
      }
    }
  }

  /**
   * Reads a whole history and checks that it is well formed.
   *
   * @throws MalformedHistoryException naming the first line that is wrong
   */
  public static List<Operation> read(Path file) throws IOException {
    List<Operation> history = new ArrayList<>();
    read(
        file,
        operation -> {
          if (history.size() == MAX_OPERATIONS) {
            throw bad(
                MAX_OPERATIONS + 1, "is beyond the limit of " + MAX_OPERATIONS + " operations");
          }
          history.add(operation);
        });
    return List.copyOf(history);
  }

  /**
   * Reads a history of any length line by line, and checks that it is well formed.
   *
   * @throws MalformedHistoryException naming the first line that is wrong
   */
  public static void read(Path file, Consumer<Operation> each) throws IOException {
    read(file, false, each);
  }

  /**
   * Like {@link #read(Path, Consumer)}, but ignores an unterminated last line.
   *
   * @throws MalformedHistoryException naming the first invalid line
   */
  public static void readWholeLines(Path file, Consumer<Operation> each) throws IOException {
    read(file, endsInHalfALine(file), each);
  }

  /** Whether the last line is unterminated. */
  public static boolean endsInHalfALine(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(Math.max(0, Files.size(file) - 1));
      int last = in.read();
      return last >= 0 && last != '\n';
    }
  }

  private static void read(Path file, boolean butLast, Consumer<Operation> each)
      throws IOException {
    int lineNumber = 0;
    HistoryRules rules = new HistoryRules();
    try (BufferedReader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      @Nullable String next = reader.readLine();
      while (next != null) {
        String line = next;
        next = reader.readLine();
        if (next == null && butLast) {
          return;
        }
        lineNumber++;
        Operation operation = parse(line, lineNumber);
        @Nullable String broken = rules.broken(operation);
        if (broken != null) {
          throw bad(lineNumber, broken);
        }
        each.accept(operation);
      }
    }
  }

  private static String text(JsonNode node, String key, int lineNumber) {
    JsonNode value = node.get(key);
    if (value == null || !value.isString() || value.asString().isEmpty()) {
      throw bad(lineNumber, "has no text under '" + key + "'");
    }
    return value.asString();
  }

  private static long number(JsonNode node, String key, int lineNumber) {
    JsonNode value = node.get(key);
    if (value == null || !value.canConvertToExactIntegral() || !value.canConvertToLong()) {
      throw bad(lineNumber, "has no whole number under '" + key + "'");
    }
    return value.asLong();
  }

  private static MalformedHistoryException bad(int lineNumber, String what) {
    return new MalformedHistoryException("history line " + lineNumber + " " + what);
  }
}
