package io.weft.overlay.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InputSyntaxTest {
  private static void assertRefused(String yaml, String reason) {
    assertThatThrownBy(() -> YamlDocument.parse(yaml))
        .isInstanceOf(InputException.class)
        .hasMessageContaining(reason);
  }

  private static String aliasChain(int length, int fanOut) {
    StringBuilder yaml = new StringBuilder("- &a0 x\n");
    for (int i = 0; i < length; i++) {
      yaml.append("- &a%d [%s]\n".formatted(i + 1, ("*a" + i + ", ").repeat(fanOut)));
    }
    return yaml.toString();
  }

  @Test
  void expansionAndDepthAreBounded() {
    assertRefused(aliasChain(20, 10), "aliases expand");
    assertRefused(aliasChain(40, 1), "nested more than");
    assertRefused("[".repeat(10_000), "nested more than");
    assertRefused("- &a x\n- &a [*a]", "recursive");
    assertThat(YamlDocument.parse(aliasChain(2, 100)).root()).isInstanceOf(YamlNode.Sequence.class);
  }

  @Test
  void explicitKeysOverrideMergedOnesAndEarlierMergesOverrideLaterOnes() {
    assertThat(YamlDocument.parse("{<<: [{a: 1, b: 1}, {b: 2, c: 2}], a: 0}"))
        .isEqualTo(YamlDocument.parse("{a: 0, b: 1, c: 2}"));
  }

  @Test
  void encodingsLineEndsAndEmptyDocumentsChangeNothing() throws IOException {
    String yaml = "city: Łódź\nlist:\n  - a\n";
    for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
      for (String lineEnd : List.of("\n", "\r\n", "\r", " \n", "\t\n")) {
        byte[] bytes =
            ("\uFEFF" + yaml + "---\n").replace("\n", lineEnd).getBytes(Charset.forName(charset));
        assertThat(YamlDocument.parse(InputText.read(new ByteArrayInputStream(bytes), 1)))
            .isEqualTo(YamlDocument.parse(yaml));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-16LE", "UTF-16BE", "X-UTF-32LE-BOM", "X-UTF-32BE-BOM"})
  void otherEncodingsAreRefused(String charset) {
    for (String yaml : List.of("city: Malmö\n", "city: Malmö")) {
      var in = new ByteArrayInputStream(yaml.getBytes(Charset.forName(charset)));
      assertThatThrownBy(() -> YamlDocument.parse(InputText.read(in, 1)))
          .isInstanceOf(InputException.class)
          .hasMessageContaining("as UTF-8");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {" ", "\t"})
  void aDocumentMayFillTheLargestFile(String separator) {
    String item = "-" + separator + "x".repeat(1_021) + "\n";
    assertThat(YamlDocument.parse(item.repeat(16 * 1_024)).root())
        .isInstanceOfSatisfying(
            YamlNode.Sequence.class, list -> assertThat(list.items()).hasSize(16 * 1_024));
  }

  @Test
  void tabsSeparateValuesButDoNotIndent() {
    assertThat(YamlDocument.parse("a:\t\"x\ty\"\t# z\n\t\nb: {\n\t\tc:\td\n}"))
        .isEqualTo(YamlDocument.parse("a: \"x\\ty\"\n\nb: {\n c: d\n}"));
    assertRefused("a:\n\tb: c", "TAB");
    assertRefused("a:\n  \tb: c", "TAB");
  }

  @Test
  void durationsAreExactOrRefused() {
    Map.of(
            "1m30s",
            90_000L,
            "1.5s",
            1_500L,
            ".5H",
            1_800_000L,
            "1d 1ms",
            86_400_001L,
            "-1m1s",
            -61_000L,
            "0",
            0L)
        .forEach((text, millis) -> assertThat(Durations.millis(text)).as(text).contains(millis));
    assertThat(Durations.micros("0.5ms20µs")).contains(520L);
    assertThat(List.of("", "-", "5", "1m30", "1,5s", "1s-1s", "0.5ms", "1..5s", "999999999999999d"))
        .allSatisfy(text -> assertThat(Durations.millis(text)).isEmpty());
  }

  @Test
  void aNoBreakSpaceIsNamed() {
    assertRefused("a:\u00a0b\nc: d", "(U+00A0) on line 1");
  }
}
