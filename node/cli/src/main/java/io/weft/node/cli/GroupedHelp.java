package io.weft.node.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lists the common top-level commands on one screen, or all of them by task. */
final class GroupedHelp {
  private record Group(String title, List<String> commands) {
    Group(String title, String commands) {
      this(title, List.of(commands.split(" ", -1)));
    }
  }

  private static final List<Group> GROUPS =
      List.of(
          new Group("Setup", "up down restart init join agent leave token config"),
          new Group(
              "Network",
              "apply diff export network networks endpoints attach detach expose unexpose route dns service drain undrain discovery policy identity flows leases ipam"),
          new Group(
              "Troubleshooting",
              "status top verify explain ping doctor tunnels peers rtt flows events report"),
          new Group("Cluster", "members node labels event query voters registry keys ca audit"),
          new Group("Testing", "demo lab sim chaos"));

  private static final Group COMMON =
      new Group(
          "Common",
          "up down restart token network service policy dns apply status members endpoints explain doctor demo");

  private static final String SHORT_FOOTER =
      """

      'weft help --all' lists every command, and 'weft help manual' the guides.

      Example:
        weft up --help
      """;

  private GroupedHelp() {}

  static void install(CommandLine root) {
    root.getCommandSpec().usageMessage().commandListHeading("");
    var sections = root.getHelpSectionMap();
    sections.put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, _ -> "");
    sections.put(
        UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> section(help, COMMON, byName(help)));
    sections.put(UsageMessageSpec.SECTION_KEY_FOOTER, _ -> SHORT_FOOTER);
  }

  static void listAll(CommandLine root) {
    var sections = root.getHelpSectionMap();
    sections.put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, Help::optionList);
    sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, GroupedHelp::render);
    sections.put(UsageMessageSpec.SECTION_KEY_FOOTER, help -> help.footer());
  }

  private static Map<String, Help> byName(Help help) {
    Map<String, Help> commands = new LinkedHashMap<>();
    help.subcommands().values().forEach(sub -> commands.put(sub.commandSpec().name(), sub));
    return commands;
  }

  private static String render(Help help) {
    Map<String, Help> remaining = byName(help);
    StringBuilder text = new StringBuilder();
    GROUPS.forEach(group -> text.append(section(help, group, remaining)));
    return text + section(help, new Group("Other", List.copyOf(remaining.keySet())), remaining);
  }

  private static String section(Help help, Group group, Map<String, Help> remaining) {
    Map<String, String> rows = new LinkedHashMap<>();
    for (String name : group.commands()) {
      Help command = remaining.remove(name);
      if (command != null) {
        rows.put("%-10s".formatted(name), command.commandSpec().usageMessage().description()[0]);
      }
    }
    return rows.isEmpty() ? "" : "\n" + group.title() + " commands:\n" + help.createTextTable(rows);
  }
}
