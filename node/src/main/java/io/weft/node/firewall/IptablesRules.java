package io.weft.node.firewall;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.firewall.Rule.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the output of iptables-save. */
final class IptablesRules {
  private static final Pattern WORD = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|\\S+");

  private record Option(boolean negated, String name, String value) {}

  private IptablesRules() {}

  static void read(String program, String family, List<String> lines, Chains into) {
    String table = "";
    for (String line : lines) {
      if (line.startsWith("*")) {
        table = program + (line.equals("*filter") ? " " : " -t " + line.substring(1) + " ");
      } else if (!table.endsWith(" nat ")) {
        List<String> words = WORD.matcher(line).results().map(MatchResult::group).toList();
        if (line.startsWith("-A ")) {
          into.add(
              table + words.get(1), rule(table, line, options(words.subList(2, words.size()))));
        } else if (line.startsWith(":") && !words.get(1).equals("-")) {
          String chain = words.getFirst().substring(1);
          String policy = words.get(1).equals("DROP") ? table + "-P " + chain + " DROP" : null;
          into.add(new Chains.Base(table + chain, family, chain.toLowerCase(Locale.ROOT), policy));
        }
      }
    }
  }

  private static List<Option> options(List<String> words) {
    List<Option> options = new ArrayList<>();
    int next = 0;
    while (next < words.size()) {
      boolean negated = words.get(next).equals("!");
      int name = negated ? next + 1 : next;
      next = name + (words.get(name).equals("--comment") ? 2 : 1);
      while (next < words.size()
          && !words.get(next).startsWith("-")
          && !words.get(next).equals("!")) {
        next++;
      }
      options.add(
          new Option(negated, words.get(name), String.join(" ", words.subList(name + 1, next))));
    }
    return options;
  }

  private static Rule rule(String table, String line, List<Option> options) {
    List<Option> matches =
        options.stream().takeWhile(o -> !o.name().equals("-j") && !o.name().equals("-g")).toList();
    Option target =
        matches.size() < options.size() ? options.get(matches.size()) : new Option(false, "", "");
    Action action =
        switch (target.value()) {
          case "ACCEPT" -> Action.ACCEPT;
          case "DROP", "REJECT" -> Action.DROP;
          case "RETURN" -> Action.RETURN;
          case "MARK" -> line.contains(" --set-xmark 0x0/") ? Action.CONTINUE : Action.MARK;
          case "QUEUE", "NFQUEUE", "TPROXY" -> Action.UNKNOWN;
          // Any other extension, such as LOG, acts like an empty chain.
          default -> target.name().equals("-g") ? Action.GOTO : Action.JUMP;
        };
    boolean inverted = line.contains(" --invert");
    return new Rule(
        table + line,
        (packet, marked) ->
            Match.all(
                matches.stream()
                    .map(
                        o ->
                            test(o, packet, marked)
                                .negatedIf(
                                    o.negated() || (inverted && o.value().equals("rpfilter"))))),
        action,
        table + target.value());
  }

  private static Match test(Option option, Packet packet, boolean marked) {
    String value = option.value();
    return switch (option.name()) {
      case "-m" ->
          switch (value) {
            case "rpfilter" -> packet.bridged() ? Match.MAYBE : Match.YES;
            case "socket" -> Match.MAYBE;
            case "rt", "frag" -> Match.NO;
            default -> Match.YES; // its options decide
          };
      case "--comment", "--validmark", "--invert", "--loose" -> Match.YES;
      case "-f" -> Match.NO;
      case "-i" -> Match.device(value, "+", packet.in());
      case "-o" -> Match.device(value, "+", packet.out());
      case "-s" -> within(value, packet.source());
      case "-d" -> within(value, packet.destination());
      case "-p" ->
          Match.of(
              value.equals(packet.protocol())
                  || value.equals(packet.protocol().equals("tcp") ? "6" : "17"));
      case "--sport", "--sports" -> ports(value, packet.sourcePort());
      case "--dport", "--dports" -> ports(value, packet.port());
      case "--state", "--ctstate" -> listed(value, packet.state());
      case "--src-type" -> listed(value, packet.sourceType());
      case "--dst-type" -> listed(value, packet.destinationType());
      case "--pkt-type" -> listed(value, "unicast");
      case "--physdev-is-bridged" -> Match.of(packet.bridged());
      case "--mark" -> marked ? Match.MAYBE : Match.of(value.matches("0x0(/.*)?"));
      default -> Match.MAYBE;
    };
  }

  private static Match within(String prefix, IpAddress address) {
    try {
      return Match.of(IpPrefix.parse(prefix).contains(address));
    } catch (IllegalArgumentException _) {
      return prefix.startsWith("::") ? Match.NO : Match.MAYBE; // embedded IPv4, or a mask with gaps
    }
  }

  private static Match listed(String list, String word) {
    return Match.of(Stream.of(list.split(",", -1)).anyMatch(word::equalsIgnoreCase));
  }

  private static Match ports(String list, int port) {
    return Match.of(
        Stream.of(list.split(",", -1))
            .map(range -> range.split(":", -1))
            .anyMatch(
                ends ->
                    Integer.parseInt(ends[0]) <= port
                        && port <= Integer.parseInt(ends[ends.length - 1])));
  }
}
