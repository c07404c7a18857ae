package io.weft.node.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.cli.WeftMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** MonitoringTest covers the bundle of a running agent. */
class SupportBundleTest {
  @Test
  void worksWithoutAnAgentOrAValidConfigurationAndOverwritesNothing(@TempDir Path directory)
      throws IOException {
    Path config = Files.writeString(directory.resolve("weft.yaml"), "driver: hunter2");
    Path file = directory.resolve("report.zip");
    String[] command = {
      "report", file.toString(), "--config", config.toString(), "--socket", directory + "/none.sock"
    };
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);

    assertThat(WeftMain.run(out, out, command)).as("%s", text).isZero();
    assertThat(WeftMain.run(out, out, command)).isEqualTo(2);

    assertThat(text.toString()).contains("already exists");
    try (ZipFile zip = new ZipFile(file.toFile())) {
      assertThat(zip.getInputStream(zip.getEntry("weft-report/missing.txt")))
          .asString(StandardCharsets.UTF_8)
          .contains("agent: not running", "configuration is invalid")
          .doesNotContain("hunter2");
    }
  }

  @Test
  void labelsThatLookLikeCredentialsAreMasked() {
    assertThat(Redaction.label("traefik.http.middlewares.a.basicauth.users", "a:b"))
        .isEqualTo("[redacted]");
    assertThat(Redaction.label("db", "postgres://app:hunter2@db/shop"))
        .isEqualTo("postgres://[redacted]@db/shop");
    assertThat(Redaction.label("org.opencontainers.image.authors", "ops")).isEqualTo("ops");
  }
}
