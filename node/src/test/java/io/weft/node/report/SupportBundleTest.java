package io.weft.node.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.api.ApiClient;
import io.weft.node.cli.WeftMain;
import io.weft.node.datadir.HostFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
  void aCrashedAgentFailsTheDoctorAndItsLogIsIncluded(@TempDir Path data) throws IOException {
    Files.writeString(data.resolve("generation"), "1");
    Files.writeString(data.resolve(HostFiles.AGENT_LOG), "x".repeat(2 << 20) + "last words");
    Path socket = data.resolve("none.sock");
    var settings =
        new TreeMap<>(
            Map.of(
                "dataDir", data.toString(), "socket", socket.toString(), "advertise", "127.0.0.1"));
    Path file = data.resolve("report.zip");

    SupportBundle.collect(new ApiClient(socket), null, settings).write(Files.newOutputStream(file));

    try (ZipFile zip = new ZipFile(file.toFile())) {
      assertThat(zip.getInputStream(zip.getEntry("weft-report/host/agent.log")))
          .asString(StandardCharsets.UTF_8)
          .hasSize(1 << 20)
          .endsWith("last words");
      assertThat(zip.getInputStream(zip.getEntry("weft-report/doctor.json")))
          .asString(StandardCharsets.UTF_8)
          .containsPattern("\"agent\",\\s+\"ok\" : false");
    }
  }

  @Test
  void labelsThatLookLikeCredentialsAreMasked() {
    assertThat(Redaction.label("traefik.http.middlewares.a.basicauth.users", "a:b"))
        .isEqualTo("[redacted]");
    assertThat(
            List.of(
                "app:hunter2@db/shop", "host=db password=hunter2", "https://hooks.example/hunter2"))
        .map(value -> Redaction.label("db", value))
        .containsOnly("[redacted]");
    assertThat(Redaction.label("app", "keycloak")).isEqualTo("keycloak");
    assertThat(Redaction.label("org.opencontainers.image.authors", "ops")).isEqualTo("ops");
  }
}
