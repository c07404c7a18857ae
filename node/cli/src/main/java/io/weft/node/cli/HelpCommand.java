package io.weft.node.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.common.ExitCodes;
import io.weft.overlay.input.InputText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code weft help}. Unlike picocli's own, it reaches nested commands. */
@Command(
    name = "help",
    description = "Show the help of a command, or a page of the manual.",
    footer = {"", "Example:", "  weft help network create", "  weft help compose"})
final class HelpCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = {"-a", "--all"},
      description = "List every command.")
  private boolean all;

  @Parameters(
      paramLabel = "COMMAND",
      description = "A command and its subcommands, or a page that 'weft help manual' lists.")
  private List<String> words = new ArrayList<>();

  @Override
  public Integer call() throws IOException {
    CommandLine command = Objects.requireNonNull(spec).root().commandLine();
    if (words.size() == 1) {
      showTopic(command, words.getFirst());
      return ExitCodes.DONE;
    }
    for (String word : words) {
      CommandLine subcommand = command.getSubcommands().get(word);
      if (subcommand == null) {
        throw new ParameterException(
            command, Suggestions.unknownCommand(command.getCommandSpec(), word));
      }
      command = subcommand;
    }
    if (all && words.isEmpty()) {
      GroupedHelp.listAll(command);
    }
    command.usage(command.getOut());
    return ExitCodes.DONE;
  }

  /** Prints the command or else the first page of this name, and lists the other such pages. */
  private static void showTopic(CommandLine root, String word) throws IOException {
    Manual manual = Manual.installed();
    String name = Manual.pageName(word);
    List<String> pages = new ArrayList<>(manual.named(name));
    CommandLine command = root.getSubcommands().get(word);
    if (command != null) {
      command.usage(root.getOut());
      pages.addAll(manual.named(name + "s"));
    } else if (!pages.isEmpty()) {
      root.getOut().append(manual.read(pages.removeFirst()));
    } else {
      listSections(root, manual, word);
    }
    if (!pages.isEmpty()) {
      root.getOut().append("\nSee also:\n");
      pages.forEach(page -> root.getOut().append("  weft help " + page + "\n"));
    }
    root.getOut().flush();
  }

  /** Lists the sections on a topic that has no page, unless the word looks like a typo. */
  private static void listSections(CommandLine root, Manual manual, String word)
      throws IOException {
    String name = Manual.pageName(word);
    String topic = Manual.bareName(name);
    List<String> known = new ArrayList<>(root.getSubcommands().keySet());
    manual.pages().forEach(page -> known.add(Manual.bareName(page)));
    String hint = Suggestions.didYouMean(topic, known);
    List<Manual.Section> sections =
        hint.isEmpty() && !topic.isBlank() ? manual.sectionsOn(topic) : List.of();
    if (sections.isEmpty()) {
      throw new ApiException(
          name.equals(word) && !word.contains("/") ? ErrorKind.USAGE : ErrorKind.NOT_FOUND_OR_FALSE,
          "no page or command '%s'%s (%s)"
              .formatted(
                  InputText.excerpt(word),
                  hint,
                  manual.pages().isEmpty()
                      ? "this installation has no manual"
                      : "see 'weft help manual' and 'weft help --all'"));
    }
    root.getOut().println("The manual has these sections on it:");
    sections.forEach(section ->
        root.getOut().printf("  weft help %-24s %s%n", section.page(), section.heading()));
  }
}
