package io.weft.node.cli;

import io.weft.node.cli.common.OutputFormat;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lets flags precede the command they belong to, as in {@code weft -o json network ls}. */
final class GlobalFlags {
  /**
   * Commands that need no agent but accept the flags, for a shell alias that always passes them.
   */
  private static final Set<String> TOLERANT = Set.of("version", "help", "completion");

  private GlobalFlags() {}

  /** Declares the flags on the root, for its help, for completion and for {@link #reorder}. */
  static void addTo(CommandLine root) {
    CommandSpec spec = root.getCommandSpec();
    spec.addOption(
        OptionSpec.builder("--socket")
            .type(Path.class)
            .paramLabel("PATH")
            .description("Agent socket.")
            .build());
    spec.addOption(
        OptionSpec.builder("-o", "--output")
            .type(OutputFormat.class)
            .paramLabel("FORMAT")
            .description("Output format: table, json or yaml.")
            .build());
    spec.addOption(
        OptionSpec.builder("-c", "--config")
            .type(Path.class)
            .paramLabel("FILE")
            .description("Configuration file, for commands that read one.")
            .build());
    spec.subcommands()
        .forEach((name, command) -> {
          for (OptionSpec flag : spec.options()) {
            if (TOLERANT.contains(name)
                && command.getCommandSpec().findOption(flag.longestName()) == null) {
              command.getCommandSpec().addOption(flag.toBuilder().hidden(true).build());
            }
          }
        });
  }

  /** The first word that is neither a flag nor a flag's value; empty if there is none. */
  static String firstCommand(String... args) {
    return fromFirstCommand(args).stream().findFirst().orElse("");
  }

  static List<String> fromFirstCommand(String... args) {
    int i = 0;
    while (i < args.length && args[i].startsWith("-")) {
      i += args[i].matches("--socket|-o|--output|-c|--config") ? 2 : 1;
    }
    return List.of(args).subList(Math.min(i, args.length), args.length);
  }

  /** Moves the flags that precede the last command word behind it. */
  static String[] reorder(CommandSpec root, String... args) {
    Deque<String> rest = new ArrayDeque<>(List.of(args));
    List<String> result = new ArrayList<>();
    List<List<String>> early = new ArrayList<>();
    CommandSpec current = root;
    while (!rest.isEmpty() && !current.subcommands().isEmpty()) {
      String word = rest.getFirst();
      CommandLine subcommand = current.subcommands().get(word);
      OptionSpec flag = flag(current, word).or(() -> flag(root, word)).orElse(null);
      if (subcommand != null) {
        current = subcommand.getCommandSpec();
        result.add(rest.pop());
      } else if (flag != null) {
        boolean valueFollows =
            flag.arity().min() > 0 && List.of(flag.names()).contains(word) && rest.size() > 1;
        early.add(valueFollows ? List.of(rest.pop(), rest.pop()) : List.of(rest.pop()));
      } else {
        break;
      }
    }
    if (result.size() == 1
        && ResourceVerbs.isPluralOfGroup(current, result.getFirst())
        && (rest.isEmpty() || rest.getFirst().startsWith("-"))) {
      result.add("ls");
    } else if (!current.subcommands().isEmpty()) {
      // The error to report is the missing or misspelled subcommand, not its flags.
      CommandSpec group = current;
      early.removeIf(words -> flag(group, words.getFirst()).isEmpty());
    }
    // A later occurrence of a global flag overrides an earlier one.
    Set<OptionSpec> seen = new HashSet<>();
    rest.stream()
        .takeWhile(word -> !word.equals("--"))
        .forEach(word -> flag(root, word).ifPresent(seen::add));
    for (List<String> words : early.reversed()) {
      if (flag(root, words.getFirst()).map(seen::add).orElse(true)) {
        words.reversed().forEach(rest::push);
      }
    }
    result.addAll(rest);
    return result.toArray(String[]::new);
  }

  /** The option that a word such as {@code --output=json} or {@code -ojson} sets. */
  private static Optional<OptionSpec> flag(CommandSpec command, String word) {
    String name =
        word.startsWith("--")
            ? word.split("=", 2)[0]
            : word.substring(0, Math.min(2, word.length()));
    return Optional.ofNullable(command.optionsMap().get(name));
  }
}
