package io.weft.node.firewall;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.firewall.Rule.Action;
import java.util.List;
import java.util.stream.Stream;

/** Reads the output of iptables-save. */
final class IptablesRules {
  private IptablesRules() {}

  static void read(DumpedTable dumped, Chains into) {
    String table = dumped.describe("", "");
    for (DumpedTable.Chain chain : dumped.chains()) {
      if (!chain.hook().isEmpty()) {
        DumpedTable.Line policy = chain.dropPolicy();
        into.add(
            new Chains.Base(
                table + chain.name(),
                dumped.family(),
                chain.hook(),
                policy == null ? null : table + policy.text()));
      }
      chain.rules().forEach(line -> into.add(table + chain.name(), rule(table, line.text())));
    }
  }

  private static Rule rule(String table, String line) {
    List<IptablesOption> options = IptablesOption.parse(line);
    List<IptablesOption> matches = options.stream().takeWhile(o -> !o.isTarget()).toList();
    IptablesOption target =
        matches.size() < options.size()
            ? options.get(matches.size())
            : new IptablesOption(false, "", "");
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
                    .map(o ->
                        test(o, packet, marked)
                            .negatedIf(o.negated() || (inverted && o.value().equals("rpfilter"))))),
        action,
        table + target.value());
  }

  private static Match test(IptablesOption option, Packet packet, boolean marked) {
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
      case "--state", "--ctstate" ->
          packet.isTranslated() && value.contains("DNAT")
              ? Match.YES
              : listed(value, packet.state());
      case "--ctorigdstport" -> packet.isTranslated() ? ports(value, packet.port()) : Match.MAYBE;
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
            .anyMatch(ends ->
                Integer.parseInt(ends[0]) <= port
                    && port <= Integer.parseInt(ends[ends.length - 1])));
  }
}
