package io.weft.node.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

class YamlQuotingTest {
  @Test
  void stringsReadBackAsStrings() {
    for (String text :
        List.of(
            "1.10",
            "007",
            "-1",
            "1e3",
            "0x1F",
            "1_000",
            "12:30",
            ".5",
            ".NaN",
            "-.inf",
            "2026-01-02",
            "~",
            "<<",
            "",
            "NO",
            "null",
            "*a",
            " a",
            "a\u0085b",
            "a: b")) {
      Object parsed = new Yaml().load(OutputOption.yaml(Map.of(text, text)));
      assertThat(parsed).isEqualTo(Map.of(text, text));
    }
  }

  @Test
  void numbersAndAddressesStayUnquoted() {
    assertThat(OutputOption.yaml(List.of(7, "10.0.0.1", "web")))
        .isEqualTo("- 7\n- 10.0.0.1\n- web\n");
  }
}
