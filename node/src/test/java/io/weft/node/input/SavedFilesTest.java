package io.weft.node.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.config.Settings;
import io.weft.overlay.format.Manifest;
import io.weft.security.token.JoinToken;
import io.weft.testing.SavedAs;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A file means the same however it was saved. */
class SavedFilesTest {
  private final Path file;

  SavedFilesTest(@TempDir Path directory) {
    file = directory.resolve("saved");
  }

  private String reread(SavedAs style, String text) throws IOException {
    return InputFiles.read(style.write(file, text), 4);
  }

  @ParameterizedTest
  @EnumSource
  void configuration(SavedAs style) throws IOException {
    style.write(file, "name: one\nlabels:\n  city: Łódź\n");
    var settings = Settings.load(file, new TreeMap<>());
    assertThat(settings.name()).isEqualTo("one");
    assertThat(settings.labels()).containsEntry("city", "Łódź");
  }

  @ParameterizedTest
  @EnumSource
  void manifest(SavedAs style) throws IOException {
    String text = "networks:\n  - name: blue\n    subnet: 10.1.0.0/16\n";
    Manifest clean = new Manifest();
    clean.read("a", text);
    Manifest saved = new Manifest();
    saved.read("a", reread(style, text));
    assertThat(saved.resources()).hasSize(1).isEqualTo(clean.resources());
  }

  @ParameterizedTest
  @EnumSource
  void policiesOfBothFormats(SavedAs style) throws IOException {
    String text =
        """
        name: db
        network: blue
        select: {city: Łódź}
        allow:
          - ports: [tcp/5432]
        ---
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata:
          name: web
        spec:
          podSelector: {}
          ingress:
            - ports:
                - port: 80
        """;
    assertThat(PolicyViews.parse("a", reread(style, text), "blue", _ -> {}))
        .hasSize(2)
        .isEqualTo(PolicyViews.parse("a", text, "blue", _ -> {}));
  }

  @ParameterizedTest
  @EnumSource
  void token(SavedAs style) throws IOException {
    String token = JoinToken.create("a".repeat(64), new SecureRandom()).format();
    assertThat(JoinToken.parse(reread(style, token + "\n")).format()).isEqualTo(token);
  }
}
