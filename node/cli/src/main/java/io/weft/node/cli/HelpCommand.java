package io.weft.node.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.input.InputText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
    footer = {"", "Example:", "  weft help network create", "  weft help guides/docker"})
final class HelpCommand implements Runnable {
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
  public void run() {
    CommandLine command = Objects.requireNonNull(spec).root().commandLine();
    for (String word : words) {
      CommandLine subcommand = command.getSubcommands().get(word);
      if (subcommand == null && words.size() == 1) {
        Optional<String> page = Manual.read(word);
        if (page.isPresent()) {
          command.getOut().append(page.get()).flush();
          return;
        }
        if (Manual.isPage(word)) {
          throw new ApiException(
              ErrorKind.NOT_FOUND_OR_FALSE,
              InputText.excerpt(
                  "no page '%s' is installed; 'weft help manual' lists them, except in a container image"
                      .formatted(word)));
        }
      }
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
  }
}
