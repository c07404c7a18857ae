package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs a page of the manual. A code block that starts with {@code # PATH} is a file. A {@code
 * console} block has commands after {@code HOST#}, each followed by its standard output, in which
 * {@code ...} matches anything and {@code TOKEN} captures a word for later commands.
 */
final class ManualPage {
  private static final Pattern FILE = Pattern.compile("(?s)```\\w+\n# (\\S+)\n(.*?)```");
  private static final Pattern CONSOLE = Pattern.compile("(?s)```console\n(.*?)```");
  private static final Pattern COMMAND =
      Pattern.compile("(?ms)^(\\w+)# (.*?)\n(.*?)(?=^\\w+# |\\z)");
  private static final String IN_DIRECTORY = "mkdir -p /run/page; cd /run/page; ";
  private static final String TOKEN = "TOKEN";

  private final String text;
  private final Map<String, String> values = new HashMap<>();
  private final List<String> masks = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  ManualPage(String path) throws IOException {
    text = Files.readString(Path.of("../docs", path));
  }

  /** Only the section that has this second-level heading. */
  ManualPage(String path, String heading) throws IOException {
    Matcher section =
        Pattern.compile("(?ms)^## " + Pattern.quote(heading) + "$.*?(?=^## |\\z)")
            .matcher(new ManualPage(path).text);
    assertThat(section.find()).as("%s has the section '%s'", path, heading).isTrue();
    text = section.group();
  }

  /** The contents of the code blocks in one language. */
  List<String> blocks(String language) {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(text)
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  void define(String placeholder, String value) {
    values.put(placeholder, value);
  }

  /** Ignores text that differs between runs, in both the page and the real output. */
  void mask(String... patterns) {
    masks.addAll(List.of(patterns));
  }

  void saveFiles(Host host) {
    FILE.matcher(fill(text))
        .results()
        .forEach(file ->
            host.sh(
                IN_DIRECTORY
                    + "install -D -m 600 /dev/stdin %s <<'END'\n%sEND"
                        .formatted(file.group(1), file.group(2))));
  }

  /** Repeats each command until it prints what the page shows. */
  void run(Map<String, Host> hosts) throws Exception {
    run(text, hosts);
  }

  /** Runs only the section whose heading starts with this number. */
  void runStep(int number, Map<String, Host> hosts) throws Exception {
    run(step(number), hosts);
  }

  /** Runs a section's commands once each, since repeating one would hide its failure. */
  void runStepOnce(int number, Map<String, Host> hosts) {
    for (var command : commands(step(number))) {
      String out = hosts.get(command.group(1)).sh(IN_DIRECTORY + fill(command.group(2)));
      assertThat(matches(command.group(3), out)).as("%s printed %s", command.group(), out).isTrue();
    }
  }

  private String step(int number) {
    Matcher section =
        Pattern.compile("(?ms)^###? " + number + "\\. .*?(?=^###? |\\z)").matcher(text);
    assertThat(section.find()).as("the page has step %d", number).isTrue();
    return section.group();
  }

  private static List<MatchResult> commands(String part) {
    var commands =
        CONSOLE
            .matcher(part)
            .results()
            .flatMap(block -> COMMAND.matcher(block.group(1)).results())
            .toList();
    assertThat(commands).isNotEmpty();
    return commands;
  }

  private void run(String part, Map<String, Host> hosts) throws Exception {
    for (var command : commands(part)) {
      Set<String> outputs = new LinkedHashSet<>();
      try {
        until(
            command.group(),
            () -> {
              var result = hosts.get(command.group(1)).run(IN_DIRECTORY + fill(command.group(2)));
              outputs.add(result.out() + result.err());
              warnings.addAll(Warnings.in(result.out() + "\n" + result.err()));
              return result.code() == (command.group(3).contains("FAIL") ? 1 : 0)
                  && matches(command.group(3), result.out());
            });
      } finally {
        System.out.println(command.group(2) + "\n" + String.join("(again)\n", outputs));
      }
    }
  }

  /** What the commands warned of, in any attempt. */
  List<String> warnings() {
    return warnings;
  }

  private boolean matches(String expected, String actual) {
    String pattern =
        Pattern.quote(normalize(expected))
            .replace("...", "\\E.*\\Q")
            .replaceAll("(?<!_)" + TOKEN, Matcher.quoteReplacement("\\E(\\S+)\\Q"));
    Matcher match = Pattern.compile(pattern, Pattern.DOTALL).matcher(normalize(actual));
    if (match.matches() && match.groupCount() > 0) {
      define(TOKEN, match.group(1));
    }
    return match.matches();
  }

  private String normalize(String output) {
    String normal = output.replaceAll(" +", " ");
    for (String mask : masks) {
      normal = normal.replaceAll("(?m)" + mask, "");
    }
    return normal.strip();
  }

  private String fill(String template) {
    String filled = template;
    for (var value : values.entrySet()) {
      filled = filled.replace(value.getKey(), value.getValue());
    }
    return filled;
  }
}
