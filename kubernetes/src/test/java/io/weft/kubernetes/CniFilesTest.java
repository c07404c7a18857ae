package io.weft.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

final class CniFilesTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  /** What 0.2.0 wrote, after two meshes and an operator have edited it. */
  private static final String MESHED =
      """
      {"name": "pods", "cniVersion": "1.0.0", "disableCheck": true, "plugins": [
        {"resolver": false, "socket": "/run/weft.sock", "type": "weft"},
        {"capabilities": {"portMappings": true}, "type": "portmap", "snat": false},
        {"type": "istio-cni", "exclude_namespaces": ["kube-system"]},
        {"type": "linkerd-cni", "linkerd": {"incoming-proxy-port": 4143}}]}
      """;

  @TempDir Path image;
  @TempDir Path node;
  private Path bin;
  private Path list;

  @BeforeEach
  void emptyNode() throws IOException {
    bin = Files.createDirectories(node.resolve("opt/cni/bin"));
    list = Files.createDirectories(node.resolve("etc/cni/net.d")).resolve("05-weft.conflist");
    ship("1");
  }

  @Test
  void missingPluginsAreSuppliedAndUpgradedButTheNodesOwnAreKept() throws IOException {
    agent().install();
    assertThat(bin.resolve("loopback")).isExecutable().hasContent("cni/weft 1");
    assertThat(CniList.types(read())).containsExactly("weft", "portmap");

    executable(bin.resolve("portmap"), "the node's");
    assertThat(bin.resolve("weft")).hasContent("cni/weft 1");
    ship("2");
    agent().install();
    assertThat(bin.resolve("portmap")).hasContent("the node's");
    assertThat(bin.resolve("weft")).hasContent("cni/weft 2");
    assertThat(bin.resolve("weft-bundled/loopback")).hasContent("weft/cni/loopback 2");
  }

  @Test
  void linksThatOnlyTheNodeCanFollowAreItsOwnPlugins() throws IOException {
    for (String name : List.of("loopback", "portmap")) {
      Files.createSymbolicLink(bin.resolve(name), node.resolve("not-mounted"));
    }
    agent().install();
    assertThat(bin.resolve("portmap")).isSymbolicLink();
    assertThat(bin.resolve("weft-bundled")).doesNotExist();
    assertThat(CniList.types(read())).containsExactly("weft", "portmap");
  }

  @Test
  void aNodeThatCannotStartPodsGetsNoConfiguration() throws IOException {
    Files.writeString(bin.resolve("loopback"), "not executable");
    assertThatThrownBy(agent()::install).hasMessageContaining("'loopback'");
    assertThat(list).doesNotExist();
  }

  @Test
  void addedEntriesSurviveRestartsAndChangesOfWeftsOwn() throws IOException {
    installMeshes();
    ObjectNode before = read();
    agent().install();
    assertThat(list).as("not even reformatted").hasContent(MESHED);

    executable(bin.resolve("bandwidth"), "");
    new CniFiles(image, node, "pods", Path.of("/run/other.sock"), () -> NOW).install();
    assertThat(read().at("/plugins/0/socket").asString()).isEqualTo("/run/other.sock");
    assertThat(CniList.types(read()))
        .containsExactly("weft", "portmap", "istio-cni", "linkerd-cni");

    Files.delete(bin.resolve("bandwidth"));
    agent().install();
    assertThat(read()).isEqualTo(before);
  }

  @Test
  void theBandwidthPluginShapesPodsOnlyInAnOperatorsOwnList() throws IOException {
    executable(bin.resolve("bandwidth"), "");
    agent().install();
    ObjectNode released = read();
    released
        .withArrayProperty("plugins")
        .addObject()
        .put("type", "bandwidth")
        .putObject("capabilities")
        .put("bandwidth", true);
    Files.writeString(list, released.toString());
    Files.writeString(list.resolveSibling("10-unused.conflist"), released.toString());
    agent().install();
    assertThat(CniList.types(read())).contains("bandwidth");
    assertThat(agent().pluginLimitsEgress(true)).isFalse();

    Files.writeString(list.resolveSibling("00-own.conflist"), released.toPrettyString());
    assertThat(agent().pluginLimitsEgress(true)).isTrue();
    assertThat(agent().pluginLimitsEgress(false)).isFalse();

    released.withObject("/plugins/1").put("egressRate", 8000);
    Files.writeString(list.resolveSibling("00-own.conflist"), released.toString());
    assertThat(agent().pluginLimitsEgress(false)).as("a static rate").isTrue();
  }

  @Test
  void checkIsDisabledInNewAndInstalledListsUnlessTheOperatorEnablesIt() throws IOException {
    agent().install();
    assertThat(read().path("disableCheck").asBoolean()).isTrue();

    installMeshes();
    ObjectNode disabled = read();
    Files.writeString(list, read().without("disableCheck").toString());
    agent().install();
    assertThat(read()).isEqualTo(disabled);

    String enabled = read().put("disableCheck", false).toString();
    Files.writeString(list, enabled);
    agent().install();
    assertThat(list).hasContent(enabled);
  }

  @Test
  void anEntryWithoutItsPluginIsReportedUntilItsOwnerRemovesIt() throws IOException {
    CniFiles agent = agent();
    installMeshes();
    Files.delete(bin.resolve("istio-cni"));
    agent.install();
    assertThatThrownBy(agent::checkChainedPlugins).hasMessageContaining("'istio-cni'");
    assertThat(list).hasContent(MESHED);

    Files.writeString(list, MESHED.replaceAll(".*istio.*", ""));
    agent.install();
    agent.checkChainedPlugins();
    assertThat(CniList.types(read())).containsExactly("weft", "portmap", "linkerd-cni");
  }

  @Test
  void aDamagedListIsRestoredOnceNobodyIsWritingIt() throws IOException {
    CniFiles agent = agent();
    installMeshes();
    agent.install();
    ObjectNode before = read();
    for (String damaged : List.of("", "[]", "{\"plugins\": [1]}", MESHED.substring(0, 99))) {
      Files.writeString(list, damaged);
      Files.setLastModifiedTime(list, FileTime.from(NOW));
      agent.install();
      assertThat(list).hasContent(damaged);
      Files.setLastModifiedTime(list, FileTime.from(NOW.minusSeconds(10)));
      agent.install();
      assertThat(read()).isEqualTo(before);
    }
  }

  private CniFiles agent() {
    return new CniFiles(image, node, "pods", Path.of("/run/weft.sock"), () -> NOW);
  }

  private ObjectNode read() throws IOException {
    return CniList.parse(Files.readAllBytes(list)).orElseThrow();
  }

  private void installMeshes() throws IOException {
    executable(bin.resolve("istio-cni"), "");
    executable(bin.resolve("linkerd-cni"), "");
    Files.writeString(list, MESHED);
  }

  private void ship(String version) throws IOException {
    for (String file : List.of("cni/weft", "weft/cni/loopback", "weft/cni/portmap")) {
      executable(image.resolve(file), file + " " + version);
    }
  }

  private static void executable(Path file, String content) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, content);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }
}
