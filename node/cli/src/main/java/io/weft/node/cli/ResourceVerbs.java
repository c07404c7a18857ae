package io.weft.node.cli;

import io.weft.node.cli.common.CommandGroup;
import io.weft.node.cli.common.ResourceType;
import io.weft.node.cli.diagnostics.TunnelsCommand;
import io.weft.node.cli.keys.KeysCommand;
import io.weft.node.cli.members.EventsCommand;
import io.weft.node.cli.members.MembersCommand;
import io.weft.node.cli.members.PeersCommand;
import io.weft.node.cli.networks.EndpointsCommand;
import io.weft.node.cli.networks.LeasesCommand;
import io.weft.node.cli.networks.NetworksCommand;
import io.weft.node.cli.registry.VotersCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Gives every resource the same verbs: {@code ls}, {@code list} and {@code inspect}. */
final class ResourceVerbs {
  private ResourceVerbs() {}

  static void addTo(CommandLine command) {
    switch (command.getCommandName()) {
      case "members", "node" -> add(command, ResourceType.MEMBER, new MembersCommand());
      case "peers" -> add(command, ResourceType.PEER, new PeersCommand());
      case "voters" -> add(command, ResourceType.VOTER, new VotersCommand());
      case "tunnels" -> add(command, ResourceType.TUNNEL, new TunnelsCommand());
      case "network", "networks" -> add(command, ResourceType.NETWORK, new NetworksCommand());
      case "endpoints" -> add(command, ResourceType.ENDPOINT, new EndpointsCommand());
      case "leases" -> add(command, ResourceType.LEASE, new LeasesCommand());
      case "events" -> add(command, ResourceType.EVENT, new EventsCommand());
      case "policy" -> addInspect(command, ResourceType.POLICY);
      case "service" -> addInspect(command, ResourceType.SERVICE);
      case "route" -> addInspect(command, ResourceType.ROUTE);
      case "dns" -> addInspect(command, ResourceType.RECORD);
      case "identity" -> addInspect(command, ResourceType.IDENTITY);
      case "token" -> addInspect(command, ResourceType.TOKEN);
      case "keys" ->
          addVerb(command, "ls", new KeysCommand(), "List the keys.", "").aliases("inspect");
      default -> {}
    }
    pair(command, "ls", "list");
    pair(command, "rm", "remove");
  }

  /** Whether a word is the plural of a command group, as in {@code weft policies}, which lists. */
  static boolean isPluralOfGroup(CommandSpec command, String word) {
    return command.userObject() instanceof CommandGroup
        && word.endsWith("s")
        && !word.equals(command.name())
        && command.subcommands().containsKey("ls");
  }

  private static void add(CommandLine command, ResourceType type, Object list) {
    addVerb(command, "ls", list, "List the " + type.plural + ".", "");
    addInspect(command, type);
  }

  private static void addInspect(CommandLine command, ResourceType type) {
    addVerb(
        command,
        "inspect",
        new InspectCommand(type),
        "Show every field of one " + type.singular() + ".",
        " " + type.example);
  }

  private static CommandSpec addVerb(
      CommandLine parent, String name, Object command, String description, String arguments) {
    CommandLine verb = new CommandLine(command);
    CommandSpec spec = verb.getCommandSpec().name(name).aliases(new String[0]);
    List.copyOf(spec.subcommands().keySet()).forEach(spec::removeSubcommand);
    spec.usageMessage()
        .description(description)
        .footer("", "Example:", "  weft " + parent.getCommandName() + " " + name + arguments);
    parent.addSubcommand(verb);
    return spec;
  }

  private static void pair(CommandLine command, String one, String other) {
    Map<String, CommandLine> verbs = command.getSubcommands();
    CommandLine present = verbs.getOrDefault(one, verbs.get(other));
    if (present != null && verbs.containsKey(one) != verbs.containsKey(other)) {
      List<String> aliases = new ArrayList<>(List.of(present.getCommandSpec().aliases()));
      aliases.addFirst(verbs.containsKey(one) ? other : one);
      present.getCommandSpec().aliases(aliases.toArray(String[]::new));
    }
  }
}
