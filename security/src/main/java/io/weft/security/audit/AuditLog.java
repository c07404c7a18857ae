package io.weft.security.audit;

import io.weft.security.files.SecretFiles;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A hash-chained log of security decisions, in JSON Lines with the keys {@code index}, {@code
 * time}, {@code event}, {@code details}, {@code previous} and {@code hash}. The hash covers the
 * rest of the line, so modifying, removing or inserting a line breaks the chain. Detecting
 * truncation requires an external copy of the last hash.
 *
 * <p>An entry is durable after {@link #record}, or after {@link #append} and {@link #force}.
 * Thread-safe. Never log secrets.
 */
public final class AuditLog implements AutoCloseable {
  /** Maximum size of an entry. */
  public static final int MAX_LINE_BYTES = 16_384;

  private static final int USUAL_LINE_BYTES = 256;

  /** Stored hashes cover the written bytes, in which an emoji is a pair of escapes. */
  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private final FileChannel channel;
  private final InstantSource clock;

  private final ByteArrayOutputStream buffered = new ByteArrayOutputStream();

  /** The chain position after the last written entry; {@code next} includes buffered ones. */
  private Link written;

  private Link next;

  /**
   * A position in the chain, between two entries.
   *
   * @param index the index of the entry after it
   * @param previous the hash of the entry before it
   */
  public record Link(long index, String previous) {
    /** The position before the first entry. */
    public static final Link START = new Link(0, "0".repeat(64));
  }

  /** The log's last line is not an entry, or entries are missing from its end. */
  public static final class DamagedException extends IOException {
    private static final long serialVersionUID = 1;

    private DamagedException(String message) {
      super(message);
    }
  }

  /** The result of {@link #verify}. */
  public sealed interface Verification {
    /**
     * The chain is valid.
     *
     * @param entries the number of lines
     * @param lastHash store this elsewhere to detect truncation
     */
    record Intact(long entries, String lastHash) implements Verification {}

    /**
     * The chain is broken.
     *
     * @param line the first invalid line, counted from 1
     * @param why the reason
     */
    record Broken(long line, String why) implements Verification {}
  }

  private AuditLog(FileChannel channel, InstantSource clock, Link end) {
    written = end;
    next = end;
    this.channel = channel;
    this.clock = clock;
  }

  /**
   * Opens or creates a log with mode 0600. Truncates a torn last line or trailing zeros left by a
   * crash or power loss, and logs the repair.
   *
   * @throws IOException if the file cannot be opened, or its last line is not an audit entry
   */
  public static AuditLog open(Path file, InstantSource clock) throws IOException {
    return open(file, clock, Link.START);
  }

  /**
   * Opens the newest file of a rotated log.
   *
   * @param reached how far the chain is known to go; an empty file continues from there
   * @throws DamagedException if the last line is not an entry, or the entries end before that
   */
  public static AuditLog open(Path file, InstantSource clock, Link reached) throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    if (directory != null) {
      SecretFiles.createDirectory(directory);
    }
    // In append mode, a truncation by logrotate leaves no hole.
    FileChannel channel =
        FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    try (FileChannel in = FileChannel.open(file)) {
      long length = in.size();
      long end = endOfText(in);
      byte[] tail = tail(in, end);
      int whole = lastNewline(tail, tail.length) + 1;
      if (tail.length - whole > MAX_LINE_BYTES || (end == 0 && length > MAX_LINE_BYTES)) {
        throw new DamagedException(file + " is not an audit log: its last line is too long");
      }
      Link last = whole == 0 ? reached : afterLastLine(file, tail, whole);
      if (last.index() <= reached.index() && !last.equals(reached)) {
        throw new DamagedException("the last entries of " + file + " are missing or changed");
      }
      AuditLog log = new AuditLog(channel, clock, last);
      long kept = end - (tail.length - whole);
      if (kept < length) {
        channel.truncate(kept);
        log.record("audit-log-repaired", Map.of("bytesCutOff", Long.toString(length - kept)));
      }
      return log;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** The offset just past the last nonzero byte. */
  private static long endOfText(FileChannel channel) throws IOException {
    long end = channel.size();
    while (end > 0) {
      byte[] tail = tail(channel, end);
      for (int at = tail.length; at > 0; at--) {
        if (tail[at - 1] != 0) {
          return end - (tail.length - at);
        }
      }
      end -= tail.length;
    }
    return 0;
  }

  private static Link afterLastLine(Path file, byte[] tail, int whole) throws IOException {
    int from = lastNewline(tail, whole - 1) + 1;
    String last = new String(tail, from, whole - 1 - from, StandardCharsets.UTF_8);
    JsonNode entry = parse(last);
    if (entry == null) {
      throw new DamagedException("the last line of " + file + " is not an audit log entry");
    }
    return new Link(entry.path("index").asLong(0) + 1, entry.path("hash").asString(""));
  }

  /** The position after the last entry that was written to the file. */
  public synchronized Link end() {
    return written;
  }

  /**
   * Appends an entry and syncs it to disk.
   *
   * @throws IOException if the write fails; the caller should then abort the audited action
   * @see #append
   */
  public void record(String event, Map<String, String> details) throws IOException {
    append(event, details);
    force();
  }

  /** Syncs all earlier entries to disk. Appends may run concurrently. */
  public void force() throws IOException {
    flush();
    channel.force(false);
  }

  /**
   * Buffers an entry. It survives a process crash after {@link #flush}, and a system crash after
   * {@link #force}.
   *
   * @param event the event type, such as {@code join-refused}
   * @param details must not contain secrets
   * @throws IOException if the entry is too long; nothing is appended
   */
  public synchronized void append(String event, Map<String, String> details) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(USUAL_LINE_BYTES);
    try (JsonGenerator entry = JSON.createGenerator(bytes)) {
      entry.writeStartObject();
      entry.writeNumberProperty("index", next.index());
      entry.writeStringProperty("time", clock.instant().toString());
      entry.writeStringProperty("event", event);
      entry.writeObjectPropertyStart("details");
      for (var detail : new TreeMap<>(details).entrySet()) {
        entry.writeStringProperty(detail.getKey(), detail.getValue());
      }
      entry.writeEndObject();
      entry.writeStringProperty("previous", next.previous());
      entry.writeEndObject();
    }
    byte[] content = bytes.toByteArray();
    String hash = hash(content);
    byte[] end = (",\"hash\":\"" + hash + "\"}\n").getBytes(StandardCharsets.UTF_8);
    int length = content.length - 1 + end.length;
    if (length > MAX_LINE_BYTES) {
      throw new IOException("an audit entry of " + length + " bytes is too long");
    }
    buffered.write(content, 0, content.length - 1); // omit the closing brace
    buffered.writeBytes(end);
    next = new Link(next.index() + 1, hash);
  }

  /**
   * Writes buffered entries to the file.
   *
   * @throws IOException if the write fails; all of them are discarded
   */
  public synchronized void flush() throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(buffered.toByteArray());
    buffered.reset();
    try {
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      written = next;
    } catch (IOException e) {
      next = written;
      // A full disk must not leave a torn line before later entries.
      channel.truncate(Math.max(0, channel.size() - bytes.position()));
      throw e;
    }
  }

  /**
   * Verifies a log's hash chain.
   *
   * @throws IOException if the file cannot be read
   */
  public static Verification verify(Path file) throws IOException {
    return verify(Files.newInputStream(file), Link.START);
  }

  /** The position before an entry, or null if the line is not one. */
  public static @Nullable Link before(String line) {
    JsonNode entry = parse(line);
    return entry == null
        ? null
        : new Link(entry.path("index").asLong(0), entry.path("previous").asString(""));
  }

  /**
   * Verifies the part of a chain that begins at {@code start}, and closes the stream.
   *
   * @throws IOException if the stream cannot be read
   */
  public static Verification verify(InputStream in, Link start) throws IOException {
    String expected = start.previous();
    long line = 0;
    // This reader replaces invalid UTF-8 instead of throwing; the hash check catches it.
    try (BufferedReader reader =
        new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
      String text;
      while ((text = reader.readLine()) != null) {
        JsonNode entry = parse(text);
        if (!(entry instanceof ObjectNode object)) {
          return new Verification.Broken(line + 1, "it is not a valid entry");
        }
        if (!text.equals(new String(JSON.writeValueAsBytes(object), StandardCharsets.UTF_8))
            && !text.equals(JSON.writeValueAsString(object))) { // as earlier builds wrote emoji
          // Duplicate keys or trailing text could mislead a reader, yet leave the hash unchanged.
          return new Verification.Broken(line + 1, "it is not in canonical form");
        }
        String hash = object.path("hash").asString("");
        object.remove("hash");
        long index = start.index() + line;
        if (object.path("index").asLong(-1) != index) {
          return new Verification.Broken(
              line + 1, "its index is " + object.path("index").asString("") + ", not " + index);
        }
        if (!object.path("previous").asString("").equals(expected)) {
          return new Verification.Broken(line + 1, "it does not chain to the previous line");
        }
        if (!hash.equals(hash(JSON.writeValueAsBytes(object)))) {
          return new Verification.Broken(line + 1, "its hash does not match its content");
        }
        expected = hash;
        line++;
      }
    }
    return new Verification.Intact(line, expected);
  }

  @Override
  public synchronized void close() throws IOException {
    try (channel) {
      flush();
    }
  }

  private static @Nullable JsonNode parse(String line) {
    try {
      JsonNode entry = line.length() > MAX_LINE_BYTES ? null : JSON.readTree(line);
      return entry != null && entry.path("hash").isString() ? entry : null;
    } catch (JacksonException e) {
      return null;
    }
  }

  private static String hash(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /** Reads enough bytes before {@code end} for one complete line and one torn line. */
  private static byte[] tail(FileChannel channel, long end) throws IOException {
    int length = (int) Math.min(end, 2L * MAX_LINE_BYTES);
    ByteBuffer bytes = ByteBuffer.allocate(length);
    long from = end - length;
    while (bytes.hasRemaining()) {
      if (channel.read(bytes, from + bytes.position()) < 0) {
        throw new IOException("the audit log was truncated while being read");
      }
    }
    return bytes.array();
  }

  private static int lastNewline(byte[] bytes, int before) {
    int at = before - 1;
    while (at >= 0 && bytes[at] != '\n') {
      at--;
    }
    return at;
  }
}
