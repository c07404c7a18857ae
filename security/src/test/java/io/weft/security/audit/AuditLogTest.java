package io.weft.security.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.security.audit.AuditLog.Verification;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
  private static final InstantSource CLOCK =
      InstantSource.fixed(Instant.parse("2026-01-01T00:00:00Z"));

  @TempDir Path directory;
  private Path file = Path.of("audit.log");

  @BeforeEach
  void writeFourLines() throws IOException {
    file = directory.resolve("audit.log");
    try (AuditLog log = AuditLog.open(file, CLOCK)) {
      log.record("join", Map.of("node", "a", "by", "operator"));
      log.record("join-refused", Map.of("node", "b", "why", "\"quoted\" \u00fc\n"));
    }
    try (AuditLog log = AuditLog.open(file, CLOCK)) { // goes on where it stopped
      log.record("revoke", Map.of("node", "a"));
      log.record("key-change", Map.of());
    }
  }

  private long brokenAt() throws IOException {
    assertThat(AuditLog.verify(file)).isInstanceOf(Verification.Broken.class);
    return ((Verification.Broken) AuditLog.verify(file)).line();
  }

  private void change(int line, String from, String to) throws IOException {
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    assertThat(lines.get(line)).contains(from);
    lines.set(line, lines.get(line).replace(from, to));
    Files.write(file, lines);
  }

  @Test
  void aWholeChainVerifiesAndIsForItsOwnersEyes() throws IOException {
    assertThat(AuditLog.verify(file)).isInstanceOf(Verification.Intact.class);
    assertThat(((Verification.Intact) AuditLog.verify(file)).entries()).isEqualTo(4);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  /** Such a character is written as an escape, and must hash the same when it is read back. */
  @Test
  void aNameBeyondTheBasicPlaneVerifies() throws IOException {
    try (AuditLog log = AuditLog.open(file, CLOCK)) {
      log.record("join-refused", Map.of("subject", "\uD83D\uDE00"));
    }
    assertThat(Files.readString(file)).contains("\\uD83D\\uDE00");
    assertThat(AuditLog.verify(file)).isInstanceOf(Verification.Intact.class);
  }

  @Test
  void aChangedLineIsFound() throws IOException {
    change(2, "revoke", "praise");
    assertThat(brokenAt()).isEqualTo(3);
  }

  @Test
  void aRemovedLineIsFound() throws IOException {
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    lines.remove(1);
    Files.write(file, lines);
    assertThat(brokenAt()).isEqualTo(2);
  }

  @Test
  void reorderedLinesAreFound() throws IOException {
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    lines.add(1, lines.remove(2));
    Files.write(file, lines);
    assertThat(brokenAt()).isEqualTo(2);
  }

  /** A repeated key parses as its last value, so the hash alone would not reveal the first. */
  @Test
  void aLineThatShowsAnotherEventFirstIsFound() throws IOException {
    change(2, "\"event\":\"revoke\"", "\"event\":\"praise\",\"event\":\"revoke\"");
    assertThat(brokenAt()).isEqualTo(3);
  }

  /** Verification must cover the whole line, not just its first JSON object. */
  @Test
  void aLineWithSomethingAfterItsEntryIsFound() throws IOException {
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    lines.set(0, lines.get(0) + " {\"event\":\"forged\"}");
    Files.write(file, lines);
    assertThat(brokenAt()).isEqualTo(1);
  }

  /** Invalid UTF-8 must be reported as a broken line, not thrown as an error. */
  @Test
  void aDamagedByteIsFound() throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    bytes[text.indexOf("operator")] = (byte) 0xff;
    Files.write(file, bytes);
    assertThat(brokenAt()).isEqualTo(1);
  }

  @Test
  void aHalfWrittenLastLineIsCutOffAndThatIsRecorded() throws IOException {
    Files.writeString(file, "{\"index\":4,\"ti", StandardOpenOption.APPEND);
    AuditLog.open(file, CLOCK).close();
    assertThat(AuditLog.verify(file)).isInstanceOf(Verification.Intact.class);
    assertThat(Files.readAllLines(file)).hasSize(5);
    assertThat(Files.readAllLines(file).get(4)).contains("audit-log-repaired");
  }

  @Test
  void roomThatAPowerCutLeftEmptyIsCutOffAndThatIsRecorded() throws IOException {
    long length = Files.size(file);
    byte[] torn = new byte[5 * AuditLog.MAX_LINE_BYTES];
    torn[0] = '{';
    Files.write(file, torn, StandardOpenOption.APPEND);
    AuditLog.open(file, CLOCK).close();
    assertThat(AuditLog.verify(file)).isInstanceOf(Verification.Intact.class);
    assertThat(Files.readAllLines(file)).hasSize(5);
    assertThat(Files.readAllLines(file).get(4)).contains("\"" + torn.length + "\"");
    assertThat(Files.size(file)).isBetween(length, length + AuditLog.MAX_LINE_BYTES);
  }

  /** The end of a large file without line breaks must not be cut off as a torn line. */
  @Test
  void aFileThatIsNoAuditLogIsRefusedAndLeftAsItIs() throws IOException {
    byte[] other = new byte[3 * AuditLog.MAX_LINE_BYTES];
    Files.write(file, other);
    assertThatThrownBy(() -> AuditLog.open(file, CLOCK)).isInstanceOf(IOException.class);
    assertThat(Files.readAllBytes(file)).isEqualTo(other);
    Files.writeString(file, "hello\n");
    assertThatThrownBy(() -> AuditLog.open(file, CLOCK))
        .hasMessageContaining("not an audit log entry");
  }

  @Test
  void anEntryThatIsTooLongIsRefusedAndTheChainGoesOn() throws IOException {
    try (AuditLog log = AuditLog.open(file, CLOCK)) {
      String much = "x".repeat(AuditLog.MAX_LINE_BYTES);
      assertThatThrownBy(() -> log.record("join", Map.of("node", much)))
          .isInstanceOf(IOException.class);
      log.record("join", Map.of());
    }
    assertThat(AuditLog.verify(file)).isInstanceOf(Verification.Intact.class);
  }
}
