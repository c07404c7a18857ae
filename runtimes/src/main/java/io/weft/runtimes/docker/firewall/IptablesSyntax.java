package io.weft.runtimes.docker.firewall;

import io.weft.node.firewall.IptablesOption;
import io.weft.runtimes.docker.firewall.HostRule.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Parses a line of iptables-save. */
final class IptablesSyntax {
  private IptablesSyntax() {}

  /** Parses a rule of a table that has these chains. */
  static HostRule parse(String text, String rule, Set<String> chains) {
    List<IptablesOption> options = IptablesOption.parse(rule);
    List<IptablesOption> matches = options.stream().takeWhile(o -> !o.isTarget()).toList();
    List<Condition> conditions = new ArrayList<>();
    matches.forEach(option -> add(option, conditions));
    if (matches.size() == options.size()) {
      return new HostRule(text, conditions, Verdict.CONTINUE, "");
    }
    IptablesOption target = options.get(matches.size());
    if (chains.contains(target.value())) {
      Verdict verdict = target.name().equals("-g") ? Verdict.GOTO : Verdict.JUMP;
      return new HostRule(text, conditions, verdict, target.value());
    }
    String action =
        options.stream()
            .skip(matches.size())
            .map(IptablesOption::value)
            .collect(Collectors.joining(" "));
    return switch (target.value()) {
      case "ACCEPT" -> new HostRule(text, conditions, Verdict.ACCEPT, "");
      case "DROP", "REJECT", "QUEUE", "NFQUEUE" -> new HostRule(text, conditions, Verdict.DROP, "");
      case "RETURN" -> new HostRule(text, conditions, Verdict.RETURN, "");
      case "MASQUERADE" -> new HostRule(text, conditions, Verdict.TRANSLATE, HostRule.MASQUERADE);
      case "SNAT", "DNAT", "REDIRECT", "NETMAP", "TPROXY" ->
          new HostRule(text, conditions, Verdict.TRANSLATE, action);
      case "LOG", "NFLOG" -> new HostRule(text, conditions, Verdict.CONTINUE, HostRule.LOG);
      default -> new HostRule(text, conditions, Verdict.CONTINUE, action);
    };
  }

  private static void add(IptablesOption option, List<Condition> conditions) {
    String value = option.value();
    // A module's options are its conditions, but the socket match needs none.
    if (option.name().equals("--comment")
        || (option.name().equals("-m") && !value.equals("socket"))) {
      return;
    }
    String field =
        switch (option.name()) {
          case "-i" -> Condition.IN;
          case "-o" -> Condition.OUT;
          case "-s", "--src-range", "--ctorigsrc" -> Condition.SOURCE;
          case "-d", "--dst-range" -> Condition.DESTINATION;
          case "--dst-type" -> Condition.DESTINATION_TYPE;
          case "-p" -> Condition.PROTOCOL;
          case "--sport", "--sports" -> Condition.SOURCE_PORT;
          case "--dport", "--dports" -> Condition.PORT;
          case "--state", "--ctstate" -> Condition.STATE;
          default -> "";
        };
    conditions.add(
        field.isEmpty()
            ? Condition.opaque((option.name() + " " + value).strip(), option.negated())
            : Condition.of(
                field, option.negated(), List.of(value.replaceFirst("\\+$", "*").split(",", -1))));
  }
}
