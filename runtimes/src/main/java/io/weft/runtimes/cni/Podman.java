package io.weft.runtimes.cni;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Reads podman's store through the plugin executable. A command without a result ends the call with
 * a {@link Query}. The executable runs it, and repeats the call with all results so far.
 */
final class Podman {
  private static final Set<String> SWITCHES =
      Set.of("--syslog", "--noout", "--transient-store", "--trace", "--debug", "-D");
  private static final List<String> STORE_FLAGS =
      List.of("--root", "--runroot", "--storage-driver");

  /** The arguments of the next command. */
  static final class Query extends RuntimeException {
    private static final long serialVersionUID = 1;

    Query(List<String> arguments) {
      super(PluginCall.JSON.valueToTree(arguments).toString(), null, false, false);
    }
  }

  private final List<String> commandLine;
  private final Iterator<JsonNode> results;
  private final List<String> flags = new ArrayList<>();
  private String error = "";

  /** {@code input} is the call's. */
  Podman(JsonNode input) {
    commandLine = PluginCall.texts(input.path("weft.podman").path("commandLine"));
    results = input.path("weft.podman").path("results").iterator();
    // The flags before the subcommand, such as --root, locate the store.
    for (int i = 1, end;
        i < commandLine.size() - 1 && commandLine.get(i).startsWith("-");
        i = end) {
      String word = commandLine.get(i);
      end = i + (word.contains("=") || SWITCHES.contains(word) ? 1 : 2);
      if (!word.matches("--(no)?out(=.*)?")) {
        flags.addAll(commandLine.subList(i, end));
      }
    }
  }

  /** The calling podman's arguments; empty if the executable found none. */
  List<String> commandLine() {
    return commandLine;
  }

  /** Why the last command failed. */
  String error() {
    return error;
  }

  /** A command's JSON output, or its first element; the missing node if it fails. */
  JsonNode read(String... arguments) {
    if (commandLine.isEmpty()) {
      error = "the plugin is older than the agent, or found no podman among its parent processes";
      return MissingNode.getInstance();
    }
    if (!results.hasNext()) {
      throw new Query(Stream.concat(flags.stream(), Stream.of(arguments)).toList());
    }
    JsonNode result = results.next();
    // Warnings may precede podman's error, and a hint may follow it.
    List<String> lines = result.path("error").asString("").lines().toList();
    error =
        lines.stream()
            .filter(line -> line.startsWith("Error: "))
            .findFirst()
            .orElse(String.join(" ", lines));
    try {
      JsonNode output = PluginCall.JSON.readTree(result.path("output").asString(""));
      return output.isArray() ? output.path(0) : output;
    } catch (JacksonException e) {
      error = "podman's output is not JSON";
      return MissingNode.getInstance();
    }
  }

  /** Also uses the store's flags that follow the subcommand, where podman accepts them too. */
  void addLateFlags() {
    for (String flag : STORE_FLAGS) {
      values(commandLine, flag).stream().limit(1).forEach(value -> flags.add(flag + "=" + value));
    }
  }

  static List<String> values(List<String> words, String flag) {
    List<String> values = new ArrayList<>();
    for (int i = 1; i < words.size(); i++) {
      if (words.get(i - 1).equals(flag)) {
        values.add(words.get(i));
      } else if (words.get(i).startsWith(flag + "=")) {
        values.add(words.get(i).substring(flag.length() + 1));
      }
    }
    return values;
  }
}
