package io.weft.node.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.cli.WeftMain;
import io.weft.node.datadir.DamagedFiles;
import io.weft.node.datadir.HostFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RotatingAuditLogTest {
  private static final int MAX_BYTES = 1_000;

  @TempDir Path directory;
  private HostFiles files;
  private RotatingAuditLog log;

  @BeforeEach
  void start() {
    files = new HostFiles(directory.resolve("data"));
    log = new RotatingAuditLog(files, MAX_BYTES);
  }

  @AfterEach
  void stop() throws IOException {
    log.close();
  }

  private void write(int entries) throws IOException {
    for (int i = 0; i < entries; i++) {
      log.write(open -> {
        try {
          open.append("join", Map.of());
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
    }
    log.force();
  }

  private Path part(int position) throws IOException {
    return files.directory().resolve(files.auditParts().get(position));
  }

  private String verify(int exitCode) {
    return verify(exitCode, "--set=dataDir=" + files.directory());
  }

  private static String verify(int exitCode, String argument) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    assertThat(WeftMain.run(out, out, "audit", "verify", argument))
        .as("%s", text)
        .isEqualTo(exitCode);
    return text.toString();
  }

  @Test
  void theFilesAreBoundedChainedAndPurged() throws IOException {
    write(60);
    assertThat(files.auditParts()).hasSize(RotatingAuditLog.KEPT_PARTS);
    assertThat(Files.size(part(0))).isLessThan(2 * MAX_BYTES);
    assertThat(verify(0)).contains("intact").doesNotContain("entry 0 ");
    assertThat(verify(0, part(3).toString())).contains("intact");
    stop();
    files.purge();
    assertThat(files.directory()).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "copytruncate,false",
    "copytruncate,true",
    "create,false",
    "create,true",
    "nocreate,false",
    "nocreate,true"
  })
  void theChainSurvivesLogrotate(String mode, boolean restart) throws IOException {
    write(2);
    try (var out =
        new GZIPOutputStream(Files.newOutputStream(Path.of(files.auditLog() + ".1.gz")))) {
      Files.copy(files.auditLog(), out);
    }
    if (!mode.equals("copytruncate")) {
      Files.delete(files.auditLog());
    }
    if (!mode.equals("nocreate")) {
      Files.write(files.auditLog(), new byte[0]);
    }
    if (restart) {
      stop();
      start();
    }
    write(1);
    assertThat(verify(0)).contains("from entry 0 to 3");
    assertThat(files.auditLog()).content().startsWith("{\"index\":2,");
    assertThat(DamagedFiles.names(files.directory())).isEmpty();
  }

  @Test
  void everyBreakIsNamed() throws IOException {
    write(27);
    Files.writeString(part(0), Files.readString(part(0)).replace("join", "joke"));
    Files.delete(part(2));
    Files.write(files.auditLog(), new byte[0]);
    Files.writeString(Path.of(files.auditLog() + ".1.gz"), "text");
    assertThat(verify(1))
        .contains(
            part(0) + ", line 1: its hash",
            "are missing before " + part(2),
            "are missing before the end",
            "not a valid gzip file");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDamagedOrShortenedLogIsSetAside(boolean shortened) throws IOException {
    write(3);
    stop();
    List<String> lines =
        shortened ? Files.readAllLines(files.auditLog()).subList(0, 2) : List.of("text");
    Files.write(files.auditLog(), lines);
    start();
    write(1);
    assertThat(Files.readAllLines(files.directory().resolve("damaged/audit.log"))).isEqualTo(lines);
    assertThat(verify(0)).contains("from entry 3 to 4");
  }

  @Test
  void aLogWithAHoleAndNoValidHeadContinues() throws IOException {
    write(2);
    stop();
    byte[] entries = Files.readAllBytes(files.auditLog());
    Files.write(files.auditLog(), new byte[100]);
    Files.write(files.auditLog(), entries, StandardOpenOption.APPEND);
    Path head = files.directory().resolve(HostFiles.AUDIT_HEAD);
    Files.writeString(head, "9" + Files.readString(head));
    start();
    write(1);
    assertThat(verify(0)).contains("from entry 0 to 2");
  }

  @Test
  void nothingToVerifyIsNoSuccess() {
    assertThat(verify(1)).contains("no entries");
    assertThat(verify(2, directory.toString())).contains("not a readable file");
  }
}
