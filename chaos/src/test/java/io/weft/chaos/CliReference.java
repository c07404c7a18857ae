package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.cli.WeftMain;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;

/** Generates docs/reference/cli.md from the output of every command's {@code --help}. */
final class CliReference {
  private static final String HEAD =
      """
      # Command line

      [Generated](README.md#regenerating) from `--help`. Every command also takes `-h` and `-V`.
      The flags `--socket` and `--output` are described once, under [weft](#weft).
      See also the [exit codes](README.md#exit-codes).
      """;

  private static final String GLOBAL_FLAGS = "--socket=PATH +Agent|-o, --output=FORMAT";

  private CliReference() {}

  static String markdown() {
    StringBuilder page = new StringBuilder(HEAD);
    append(page, "");
    return page.toString();
  }

  private static void append(StringBuilder page, String command) {
    List<String> help = help(command);
    page.append("\n## weft").append(command).append("\n\n```text\n");
    String text = String.join("\n", help) + "\n";
    String shared = "-h, --help|-V, --version" + (command.isEmpty() ? "" : "|" + GLOBAL_FLAGS);
    text.replaceAll("(?m)^ +(" + shared + ") .*\\n( {12,}\\S.*\\n)*", "")
        .lines()
        .forEach(line -> page.append(line.stripTrailing()).append('\n'));
    page.append("```\n");
    boolean inCommands = false;
    for (String line : help) {
      inCommands = line.matches("(C|\\w+ c)ommands:") || (inCommands && !line.isBlank());
      String name = line.strip().split("[ ,]", 2)[0];
      // 'weft members ls' only repeats 'weft members'.
      boolean repeats = name.equals("ls") && command.endsWith("s") && !command.equals(" dns");
      if (inCommands && line.matches(" {2}\\S.*") && !repeats) {
        append(page, command + " " + name);
      }
    }
  }

  private static List<String> help(String command) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    String line = command.isEmpty() ? "help --all" : command.strip() + " --help";
    int exitCode = WeftMain.run(out, out, line.split(" ", -1));
    assertThat(exitCode).as("weft%s --help: %s", command, text).isZero();
    // Picocli adds colours when the tests run in a terminal.
    return text.toString().replaceAll("\\e\\[[0-9;]*m", "").lines().toList();
  }
}
