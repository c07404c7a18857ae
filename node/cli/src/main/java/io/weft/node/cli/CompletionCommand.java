package io.weft.node.cli;

import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code weft completion}. Picocli generates the Bash script; it has none for Zsh's fpath or fish.
 */
@Command(
    name = "completion",
    description = "Print a shell completion script.",
    footer = {
      "",
      "Examples:",
      "  weft completion bash > /etc/bash_completion.d/weft",
      "  weft completion zsh > /usr/local/share/zsh/site-functions/_weft",
      "  weft completion fish > ~/.config/fish/completions/weft.fish"
    })
final class CompletionCommand implements Runnable {
  enum Shell {
    bash,
    zsh,
    fish
  }

  private static final String FISH =
      """
      function __weft_words
        set -l words weft (commandline -opc)[2..]
        string replace -ra -- ' (-o|--output|--socket|-c|--config)[ =][^ ]+' '' "$words"
      end
      """;

  @Spec private @Nullable CommandSpec spec;

  @Parameters(paramLabel = "SHELL", description = "One of ${COMPLETION-CANDIDATES}.")
  private Shell shell = Shell.bash;

  @Override
  public void run() {
    CommandSpec root = Objects.requireNonNull(spec).root();
    PrintWriter out = root.commandLine().getOut();
    out.print(
        switch (shell) {
          case bash -> AutoComplete.bash(root.name(), root.commandLine());
          case zsh ->
              """
              #compdef weft
              %s
              if [[ $funcstack[1] == _weft ]]; then _weft "$@"; else compdef _weft weft; fi
              """
                  .formatted(zsh(root));
          case fish -> FISH + fish(root, "^weft");
        });
    out.flush();
  }

  private static String zsh(CommandSpec command) {
    StringJoiner options = new StringJoiner(" \\\n    ");
    for (OptionSpec option : options(command)) {
      String help = "[" + summary(option.description()).replaceAll("[\\[\\]]", "\\\\$0") + "]";
      String suffix = option.arity().max() == 0 ? help : "=" + help + zshValue(option);
      for (String name : option.names()) {
        options.add(quoted((option.isMultiValue() ? "*" : "") + name + suffix));
      }
    }
    String function = "_" + command.qualifiedName("_");
    if (command.subcommands().isEmpty()) {
      command
          .positionalParameters()
          .forEach(
              value -> options.add(quoted((value.isMultiValue() ? "*" : "") + zshValue(value))));
      return "%s() {\n  _arguments %s\n}\n".formatted(function, options);
    }
    StringJoiner verbs = new StringJoiner("\n    ");
    StringBuilder cases = new StringBuilder();
    StringBuilder functions = new StringBuilder();
    for (CommandSpec sub : subcommands(command)) {
      verbs.add(quoted(sub.name() + ":" + summary(sub.usageMessage().description())));
      cases.append(
          "    rest:(%s)) _%s ;;\n"
              .formatted(String.join("|", sub.names()), sub.qualifiedName("_")));
      functions.append(zsh(sub));
    }
    return functions
        + """
        %s() {
          local curcontext=$curcontext state line
          local -a verbs=(%s)
          _arguments -C %s '1: :->verb' '*:: :->rest'
          case $state:$words[1] in
            verb:*) _describe command verbs ;;
        %s  esac
        }
        """
            .formatted(function, verbs, options, cases);
  }

  private static String zshValue(ArgSpec value) {
    String choices = choices(value);
    return ":value:" + (choices.isEmpty() ? "_files" : "(" + choices + ")");
  }

  private static String fish(CommandSpec command, String path) {
    String pattern = path + (command.subcommands().isEmpty() ? "( |$)" : "( -|$)");
    String complete =
        "complete -c weft -n " + quoted("__weft_words | string match -qr " + quoted(pattern));
    StringBuilder script = new StringBuilder();
    for (OptionSpec option : options(command)) {
      script.append(complete);
      for (String name : option.names()) {
        script.append(name.replaceFirst("^--", " -l ").replaceFirst("^-", " -s "));
      }
      if (option.arity().max() > 0) {
        script.append(choices(option).isEmpty() ? " -rF" : " -xa " + quoted(choices(option)));
      }
      script.append(" -d ").append(quoted(summary(option.description()))).append('\n');
    }
    for (ArgSpec value : command.positionalParameters()) {
      if (!choices(value).isEmpty()) {
        script.append("%s -fa %s\n".formatted(complete, quoted(choices(value))));
      }
    }
    for (CommandSpec sub : subcommands(command)) {
      script.append(
          "%s -fa %s -d %s\n"
              .formatted(complete, sub.name(), quoted(summary(sub.usageMessage().description()))));
      script.append(fish(sub, path + " (" + String.join("|", sub.names()) + ")"));
    }
    return script.toString();
  }

  private static List<OptionSpec> options(CommandSpec command) {
    return command.options().stream().filter(option -> !option.hidden()).toList();
  }

  private static List<CommandSpec> subcommands(CommandSpec command) {
    return command.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(sub -> !sub.usageMessage().hidden())
        .toList();
  }

  private static String choices(ArgSpec value) {
    return value.completionCandidates() == null
        ? ""
        : String.join(" ", value.completionCandidates());
  }

  private static String summary(String[] description) {
    return description.length == 0 ? "" : description[0].split("\\.( |$)", 2)[0];
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }
}
