package io.weft.node.resource.manifests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.node.api.HttpExchange;
import io.weft.node.api.Json;
import io.weft.node.api.view.ManifestFile;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ManifestSizeTest {
  private static final String BLUE = "networks: [{name: blue, subnet: 10.1.0.0/16}]\n";

  /** 8 MiB, nearly all of it letters that triple in a request. */
  private static ManifestFile largest() {
    String comments = ("#" + "я".repeat(511) + "\n").repeat(8 * 1_024 - 1);
    return new ManifestFile("a.yaml", comments + "\n".repeat(1_024 - BLUE.length()) + BLUE);
  }

  @Test
  void theDocumentedSizeFitsARequestAndIsRead() {
    assertThat(largest().text().getBytes(UTF_8).length).isEqualTo(8 << 20);
    byte[] request = Json.bytes(largest());
    assertThat(request.length).isLessThan(HttpExchange.MAX_MANIFEST_BYTES);
    assertThat(
            ManifestResource.read(List.of(Json.request(request, ManifestFile.class))).resources())
        .isNotEmpty()
        .isEqualTo(ManifestResource.read(List.of(new ManifestFile("a.yaml", BLUE))).resources());
  }

  @Test
  void oneMoreByteIsRefused() {
    assertThatThrownBy(
            () -> ManifestResource.read(List.of(new ManifestFile("b.yaml", "\n"), largest())))
        .hasMessageContaining("the files exceed 8 MiB");
  }

  @Test
  void anExportMayExceedJacksonsDefaultLimitOnAString() throws IOException {
    byte[] response = Json.bytes(new ManifestFile("export", "x".repeat(20_000_001)));
    assertThat(Json.answer(response, ManifestFile.class).text().length()).isEqualTo(20_000_001);
  }
}
