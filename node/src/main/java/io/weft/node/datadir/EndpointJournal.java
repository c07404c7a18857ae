package io.weft.node.datadir;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.LocalState;
import io.weft.security.files.SecretFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The format of {@code endpoints.json} from feature level 2: JSON lines, each under a checksum. The
 * first holds the whole state, and each later one what a save changed. Endpoints refer to label
 * sets by their order of appearance in the file.
 */
final class EndpointJournal {
  private static final String UPDATE = "update";
  private static final byte[] MAGIC = ("{\"" + UPDATE + "\":").getBytes(StandardCharsets.US_ASCII);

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

  /** Saves durably. Without {@code append} it writes the format that level 1 builds read. */
  synchronized void save(LocalState state, boolean append) throws IOException {
    LocalState before = saved;
    saved = null; // after a failure the tail is unknown
    if (!append) {
      SecretFiles.write(file, LocalStateFile.write(state));
      return;
    }
    if (before == null
        || lines > LINES_PER_ENDPOINT * state.byId().size()
        || file.toFile().length() != bytes) {
      compact(state);
    } else if (!state.equals(before)) {
      byte[] line = line(before, state);
      Files.write(file, line, StandardOpenOption.APPEND, StandardOpenOption.DSYNC);
      lines++;
      bytes += line.length;
    }
    saved = state;
  }

  private void compact(LocalState state) throws IOException {
    labelSets.clear();
    lines = 0;
    byte[] line = line(LocalState.NONE, state);
    SecretFiles.write(file, line);
    lines = 1;
    bytes = line.length;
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

  /**
   * Reads either format. A last line that is cut short or has a hole is a torn append, on which
   * nothing was acknowledged. Any other damage is an error.
   */
  static LocalState read(byte[] bytes) throws IOException {
    if (Arrays.mismatch(bytes, MAGIC) != MAGIC.length) {
      return LocalStateFile.read(bytes);
    }
    List<String> lines = new String(bytes, StandardCharsets.UTF_8).lines().toList();
    boolean torn =
        lines.size() > 1 && (bytes[bytes.length - 1] != '\n' || lines.getLast().contains("\0\0"));
    List<JsonNode> labelSets = new ArrayList<>();
    Map<String, LocalEndpoint> endpoints = new TreeMap<>();
    LocalState last = LocalState.NONE;
    for (int i = 0; i < lines.size() - (torn ? 1 : 0); i++) {
      JsonNode update =
          LocalStateFile.verified(
              LocalStateFile.JSON
                  .reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                  .readTree(lines.get(i)),
              UPDATE);
      if (update.path("line").asInt() != i) {
        throw new IOException("line " + (i + 1) + " is out of sequence");
      }
      update.path("labelSets").forEach(labelSets::add);
      for (JsonNode endpoint : update.path("endpoints")) {
        ((ObjectNode) endpoint).set("labels", labelSets.get(endpoint.path("labels").asInt()));
      }
      last = LocalStateFile.state(update);
      endpoints.putAll(last.byId());
      update.path("removed").forEach(id -> endpoints.remove(id.asText()));
    }
    return last.with(List.copyOf(endpoints.values()));
  }
}
