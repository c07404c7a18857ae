package io.weft.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps nonstandard terms out of the help texts, errors and log messages of all modules. */
@Tag("ci")
class VocabularyTest {
  private static final List<String> MODULES =
      List.of(
          "security",
          "gossip",
          "linux",
          "vxlan",
          "vxlan/api",
          "hostnet",
          "runtimes",
          "lab",
          "overlay",
          "overlay/raft-engine",
          "overlay/registry",
          "node",
          "node/cli",
          "kubernetes",
          "simulator",
          "chaos");

  private static final Map<Pattern, String> REPLACEMENTS =
      Map.of(
          term("mend(s|ed|ing)?"), "fix, repair",
          term("in clear"), "in plaintext",
          term("for good"), "permanently",
          term("anew"), "again",
          term("folders?"), "directory",
          term("judge[sd]?"), "check",
          term("news"), "updates",
          term("majority of (the|its) (registry's )?voters"), "quorum",
          term("ends with \\d"), "exits",
          term("strikes?|struck"), "inject");

  /** Comments and character literals are matched so that their quotes do not start a string. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "//[^\\n]*|/\\*.*?\\*/|'\\\\?.'|\"\"\".*?\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"",
          Pattern.DOTALL);

  private static final Pattern CONCATENATION = Pattern.compile("\"\\s+\\+ \"");

  /** Does not match inside machine-readable names, such as the event type dataplane-mended. */
  private static Pattern term(String regex) {
    return Pattern.compile("(?i)(?<![\\w-])(" + regex + ")(?![\\w-])");
  }

  private static List<String> findings(String source) {
    List<String> texts =
        TOKEN
            .matcher(CONCATENATION.matcher(source).replaceAll(""))
            .results()
            .map(MatchResult::group)
            .filter(token -> token.startsWith("\"") && token.contains(" "))
            .toList();
    List<String> found = new ArrayList<>();
    for (String text : texts) {
      REPLACEMENTS.forEach((term, replacement) -> {
        if (term.matcher(text).find()) {
          found.add(text + " should say: " + replacement);
        }
      });
    }
    return found;
  }

  @Test
  void mainSourcesUseStandardTerms() throws IOException {
    List<String> found = new ArrayList<>();
    for (String module : MODULES) {
      try (Stream<Path> tree = Files.walk(Path.of("..", module, "src/main"))) {
        List<Path> files =
            tree.filter(file -> file.toString().matches(".*\\.(java|json|yaml)")).toList();
        assertThat(files).as(module).isNotEmpty();
        for (Path file : files) {
          findings(Files.readString(file)).forEach(text -> found.add(file + ": " + text));
        }
      }
    }
    assertThat(found).isEmpty();
  }

  @Test
  void findsTermsInWrappedStringsButNotInCommentsOrNames() {
    String source =
        """
        // "sent in clear"
        log('"', "mend", "event=dataplane-mended cause={}", "gone for"
            + " good");
        """;
    assertThat(findings(source)).containsExactly("\"gone for good\" should say: permanently");
  }
}
