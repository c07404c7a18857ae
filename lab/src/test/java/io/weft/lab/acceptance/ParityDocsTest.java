package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** "Differences from a bridge" in the Docker guide. {@code WEFT_UPDATE_DOCS=1} regenerates it. */
final class ParityDocsTest {
  private static final Path PAGE = Path.of("../docs/guides/docker.md");
  private static final String BEGIN =
      "<!-- Generated from ParityDifference.java; see CONTRIBUTING.md. -->\n";
  private static final String END = "<!-- End of generated text. -->\n";

  @Test
  void theGuideListsTheAcceptedDifferences() throws IOException {
    String page = Files.readString(PAGE);
    assertThat(page).containsSubsequence(BEGIN, END);
    int start = page.indexOf(BEGIN) + BEGIN.length();
    int end = page.indexOf(END, start);
    String table = "\n" + ParityDifference.markdown() + "\n";
    if ("1".equals(System.getenv("WEFT_UPDATE_DOCS"))) {
      Files.writeString(PAGE, page.substring(0, start) + table + page.substring(end));
    } else {
      assertThat(page.substring(start, end))
          .as("run ParityDocsTest with WEFT_UPDATE_DOCS=1 to regenerate the section")
          .isEqualTo(table);
    }
  }
}
