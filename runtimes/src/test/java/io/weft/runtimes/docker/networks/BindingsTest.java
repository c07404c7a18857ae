package io.weft.runtimes.docker.networks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.overlay.registry.NetworkKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BindingsTest {

  private static final Bindings.Binding BLUE =
      new Bindings.Binding(
          "blue",
          true,
          List.of(IpAddress.parse("fd00::1")),
          List.of(IpPrefix.parse("10.9.0.0/24")),
          NetworkKind.INTERNAL,
          "data");

  @TempDir Path directory;

  @Test
  void additionsAndRemovalsSurviveARestart() throws IOException {
    Path file = directory.resolve("bindings");
    Bindings bindings = new Bindings(file);
    bindings.set("a", BLUE);
    bindings.set("b", BLUE);
    bindings.set("a", null);
    assertThat(new Bindings(file).all()).isEqualTo(Map.of("b", BLUE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{",
        "[]",
        "{'a': {}}",
        "{'a': {'network': 'n', 'excluded': ['x']}}",
        "{'a': {'network': 'n', 'placeholders': ['10.0.0.0/99']}}"
      })
  void aDamagedFileIsRebuilt(String content) throws IOException {
    Path file = directory.resolve("bindings");
    new Bindings(file).set("a", BLUE);
    Files.writeString(file, content.replace("'", "\""));
    new Bindings(file).set("b", BLUE);
    assertThat(new Bindings(file).all()).containsOnlyKeys("b");
    assertThat(directory.resolve("damaged/bindings")).hasContent(content.replace("'", "\""));
  }

  @Test
  void anUnwritableDiskRefusesAdditionsButNotRemovals() throws IOException {
    Path parent = Files.createDirectory(directory.resolve("state"));
    Bindings bindings = new Bindings(parent.resolve("bindings"));
    bindings.set("a", BLUE);
    Files.move(parent, directory.resolve("moved"));
    Files.createFile(parent);
    assertThatThrownBy(() -> bindings.set("b", BLUE))
        .isInstanceOf(ApiException.class)
        .hasMessageContaining("cannot write");
    bindings.set("a", null);
    assertThat(bindings.all()).isEmpty();
  }
}
