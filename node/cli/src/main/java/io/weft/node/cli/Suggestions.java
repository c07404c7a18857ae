package io.weft.node.cli;

import io.weft.overlay.input.Nearest;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains an unknown command or option, with the closest known one. */
final class Suggestions {
  private Suggestions() {}

  /** Reports a mistyped flag first, since it also causes errors such as a missing value. */
  static String explain(ParameterException e, String[] args) {
    CommandSpec command = e.getCommandLine().getCommandSpec();
    List<String> unmatched = e.getCommandLine().getUnmatchedArguments();
    for (String arg : Stream.of(args).takeWhile(arg -> !arg.equals("--")).toList()) {
      String flag = arg.split("=", 2)[0];
      // The parser reads "-output" as "-o utput".
      if (flag.startsWith("-")
          && (unmatched.contains(arg) || command.optionsMap().containsKey("-" + flag))) {
        return "unknown option '" + flag + "'" + flagHint(command, flag.replaceFirst("^-+", ""));
      }
    }
    return e instanceof UnmatchedArgumentException
            && !unmatched.isEmpty()
            && !command.subcommands().isEmpty()
        ? unknownCommand(command, unmatched.getFirst())
        : String.valueOf(e.getMessage());
  }

  private static String flagHint(CommandSpec command, String name) {
    if (name.matches("json|yaml") && command.findOption("--output") != null) {
      return "; did you mean '-o " + name + "'?";
    }
    // A flag may precede its subcommand.
    List<String> flags =
        Stream.concat(
                Stream.of(command),
                command.subcommands().values().stream().map(CommandLine::getCommandSpec))
            .flatMap(spec -> spec.optionsMap().keySet().stream())
            .filter(flag -> flag.startsWith("--"))
            .toList();
    return Nearest.of(
            name, command.positionalParameters().stream().map(ArgSpec::paramLabel).toList())
        .map(label -> "; give " + label + " without a flag")
        .orElseGet(() -> didYouMean("--" + name, flags));
  }

  static String unknownCommand(CommandSpec parent, String word) {
    return "unknown command '" + word + "'" + didYouMean(word, parent.subcommands().keySet());
  }

  /** A clause to append to an error; empty if nothing is close. */
  static String didYouMean(String word, Collection<String> known) {
    return known.stream()
        .filter(name -> word.length() > 2 && name.startsWith(word))
        .findFirst()
        .map(name -> "; did you mean '" + name + "'?")
        .orElseGet(() -> Nearest.hint(word, known));
  }
}
