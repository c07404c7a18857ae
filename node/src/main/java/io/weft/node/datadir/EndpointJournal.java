package io.weft.node.datadir;

import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.LocalState;
import io.weft.security.files.SecretFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The format of {@code endpoints.json}: JSON lines, each under a checksum. The first holds the
 * whole state, and each later one what a save changed. Endpoints refer to label sets by their order
 * of appearance in the file.
 *
 * <p>A header holds a length up to which the file is known to be synced. It is updated after each
 * append, so it may lag but never leads. That tells a torn append from later damage.
 */
final class EndpointJournal {
  private static final String UPDATE = "update";
  private static final Logger LOG = LoggerFactory.getLogger(EndpointJournal.class);
  private static final Pattern HEADER = Pattern.compile("\\{\"synced\": *([0-9]{1,10})}\n");
  private static final int HEADER_BYTES = header(0).length;

  /**
   * The size at which the journal is compacted, well below the largest file that the agent reads.
   */
  private static final int MAX_BYTES = 16 << 20;

  /** Compacting at a multiple of the state's size keeps the amortized cost of a save constant. */
  private static final int LINES_PER_ENDPOINT = 4;

  private final Path file;
  private final Map<JsonNode, Integer> labelSets = new HashMap<>();
  private @Nullable LocalState saved;
  private int lines;
  private long bytes;

  EndpointJournal(Path file) {
    this.file = file;
  }

  /** Saves durably. */
  synchronized void save(LocalState state) throws IOException {
    LocalState before = saved;
    saved = null; // after a failure the tail is unknown

    if (before == null
        || bytes > MAX_BYTES
        || lines > LINES_PER_ENDPOINT * state.byId().size()
        || file.toFile().length() != bytes) {
      compact(state);
    } else if (!state.equals(before)) {
      append(line(before, state));
    }
    saved = state;
  }

  private static byte[] header(long synced) {
    return String.format(Locale.ROOT, "{\"synced\":%10d}\n", synced)
        .getBytes(StandardCharsets.US_ASCII);
  }

  private void append(byte[] line) throws IOException {
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(bytes);
      out.write(line);
      out.getFD().sync();
      lines++;
      bytes += line.length;
      out.seek(0);
      out.write(header(bytes));
    }
  }

  private void compact(LocalState state) throws IOException {
    labelSets.clear();
    lines = 0;
    byte[] line = line(LocalState.NONE, state);
    lines = 1;
    bytes = (long) HEADER_BYTES + line.length;
    SecretFiles.write(file, ByteBuffer.allocate((int) bytes).put(header(bytes)).put(line).array());
  }

  private byte[] line(LocalState before, LocalState now) throws IOException {
    List<LocalEndpoint> changed = new ArrayList<>();
    ArrayNode removed = LocalStateFile.JSON.createArrayNode();
    now.byId()
        .diff(
            before.byId(),
            (id, _, endpoint) -> {
              if (endpoint == null) {
                removed.add(id);
              } else {
                changed.add(endpoint);
              }
            });
    ObjectNode update = LocalStateFile.content(now, changed);
    LocalStateFile.writeAddressHistory(update, before, now);
    update.put("line", lines).set("removed", removed);
    ArrayNode newSets = update.putArray("labelSets");
    for (JsonNode endpoint : update.path("endpoints")) {
      JsonNode labels = endpoint.path("labels");
      if (labelSets.putIfAbsent(labels, labelSets.size()) == null) {
        newSets.add(labels);
      }
      ((ObjectNode) endpoint).put("labels", labelSets.get(labels));
    }
    ObjectNode line = LocalStateFile.JSON.createObjectNode();
    line.set(UPDATE, update);
    line.put("crc32c", LocalStateFile.checksum(update));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    LocalStateFile.JSON.writeValue(out, line);
    out.write('\n');
    return out.toByteArray();
  }

  /** Parses a journal, or a {@link LocalStateFile} if the journal header is absent. */
  static LocalState read(byte[] bytes) throws IOException {
    Matcher header =
        HEADER.matcher(
            new String(bytes, 0, Math.min(bytes.length, HEADER_BYTES), StandardCharsets.US_ASCII));
    if (!header.matches()) {
      return LocalStateFile.read(bytes);
    }
    List<JsonNode> labelSets = new ArrayList<>();
    Map<String, LocalEndpoint> endpoints = new TreeMap<>();
    LocalState last = LocalState.NONE;
    for (JsonNode update : updates(bytes, Long.parseLong(header.group(1)))) {
      update.path("labelSets").forEach(labelSets::add);
      for (JsonNode endpoint : update.path("endpoints")) {
        ((ObjectNode) endpoint).set("labels", labelSets.get(endpoint.path("labels").asInt()));
      }
      last = LocalStateFile.state(update, last);
      endpoints.putAll(last.byId());
      update.path("removed").forEach(id -> endpoints.remove(id.asString()));
    }
    return last.with(List.copyOf(endpoints.values()));
  }

  private static List<JsonNode> updates(byte[] bytes, long synced) throws IOException {
    List<JsonNode> updates = new ArrayList<>();
    int start = HEADER_BYTES;
    for (int end = start; end < bytes.length; end++) {
      if (bytes[end] == '\n') {
        JsonNode update = parse(Arrays.copyOfRange(bytes, start, end));
        if (update == null || update.path("line").asInt() != updates.size()) {
          break;
        }
        updates.add(update);
        start = end + 1;
      }
    }
    if (start < synced || updates.isEmpty()) {
      throw new IOException("missing or corrupt data at byte " + start);
    }
    if (start < bytes.length) {
      LOG.warn("event=torn-endpoint-write-ignored bytes={}", bytes.length - start);
    }
    return updates;
  }

  private static @Nullable JsonNode parse(byte[] line) {
    try {
      return LocalStateFile.verified(
          LocalStateFile.JSON.reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(line),
          UPDATE);
    } catch (IOException | JacksonException _) {
      return null;
    }
  }
}
