package io.weft.simulator.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ExemptionTest {
  @Test
  void theDocsListEveryExemptionWithItsFaultAndBound() throws IOException {
    List<List<String>> rows =
        Files.readAllLines(Path.of("../design/exemptions.md")).stream()
            .filter(line -> line.startsWith("| `"))
            .map(line -> Stream.of(line.substring(1).split("\\|")).map(String::strip).toList())
            .toList();

    assertThat(rows).allSatisfy(row -> assertThat(row).hasSize(4).doesNotContain(""));
    assertThat(rows.stream().map(List::getFirst))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(Exemption.values()).map(each -> "`" + each.key() + "`").toList());
  }
}
