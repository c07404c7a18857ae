package io.weft.runtimes.docker.firewall;

import static java.util.Map.entry;

import io.weft.runtimes.docker.firewall.HostRule.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the rules of one table, as {@code nft list} prints them. */
final class NftSyntax {
  /** A word, a string or a whole anonymous set. */
  private static final Pattern WORD = Pattern.compile("\\{[^}]*}|\"[^\"]*\"|\\S+");

  private static final Pattern ELEMENT = Pattern.compile("[^{}, ][^{},]*");
  private static final Pattern COMMENT = Pattern.compile(" comment \"[^\"]*\"");
  private static final Pattern LOG =
      Pattern.compile(
          "(^| )log(?= |$)( prefix \"[^\"]*\"| (level|group|snaplen|queue-threshold) \\S+| flags (tcp \\S+|ip options|\\S+))*");
  private static final Pattern CHANGES = Pattern.compile("(^| )(set|notrack|dup|add|update)( |$)");
  private static final Map<String, String> FIELDS =
      Map.ofEntries(
          entry("iif", Condition.IN),
          entry("iifname", Condition.IN),
          entry("oif", Condition.OUT),
          entry("oifname", Condition.OUT),
          entry("ip saddr", Condition.SOURCE),
          entry("ip6 saddr", Condition.SOURCE),
          entry("ct original ip saddr", Condition.SOURCE),
          entry("ct original ip6 saddr", Condition.SOURCE),
          entry("ip daddr", Condition.DESTINATION),
          entry("ip6 daddr", Condition.DESTINATION),
          entry("fib daddr type", Condition.DESTINATION_TYPE),
          entry("meta nfproto", Condition.FAMILY),
          entry("meta l4proto", Condition.PROTOCOL),
          entry("ip protocol", Condition.PROTOCOL),
          entry("ip6 nexthdr", Condition.PROTOCOL),
          entry("tcp sport", Condition.SOURCE_PORT),
          entry("udp sport", Condition.SOURCE_PORT),
          entry("th sport", Condition.SOURCE_PORT),
          entry("tcp dport", Condition.PORT),
          entry("udp dport", Condition.PORT),
          entry("th dport", Condition.PORT),
          entry("ct state", Condition.STATE),
          entry("ct status", Condition.STATE),
          entry("meta ibrname", Condition.IN),
          entry("meta obrname", Condition.OUT));
  private static final int LONGEST_SELECTOR = 4;
  private static final Map<String, Verdict> VERDICTS =
      Map.ofEntries(
          entry("accept", Verdict.ACCEPT),
          entry("drop", Verdict.DROP),
          entry("reject", Verdict.DROP),
          entry("queue", Verdict.DROP),
          entry("return", Verdict.RETURN),
          entry("jump", Verdict.JUMP),
          entry("goto", Verdict.GOTO),
          entry("snat", Verdict.TRANSLATE),
          entry("dnat", Verdict.TRANSLATE),
          entry("masquerade", Verdict.TRANSLATE),
          entry("redirect", Verdict.TRANSLATE),
          entry("tproxy", Verdict.TRANSLATE));

  /** The most rules that the elements of one rule's maps and concatenations turn into. */
  private static final int MAX_ALTERNATIVES = 1024;

  /** Of a larger set, such as a block list, only the ranges in which containers live are kept. */
  private static final int MAX_PUBLIC_ELEMENTS = 256;

  private static final List<Value> PRIVATE =
      Stream.of("10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7")
          .map(Value::parse)
          .toList();

  /** The conditions and the remaining words of a rule, as far as it is parsed. */
  private record Draft(List<Condition> conditions, List<String> rest) {
    Draft with(List<Condition> more, List<String> words) {
      return new Draft(
          Stream.concat(conditions.stream(), more.stream()).toList(),
          Stream.concat(rest.stream(), words.stream()).toList());
    }
  }

  private final Map<String, String> sets;

  NftSyntax(Map<String, String> sets) {
    this.sets = sets;
  }

  /** Parses a rule. One with a map or a concatenation becomes a rule for each element. */
  List<HostRule> parse(String text, String rule) {
    String plain = COMMENT.matcher(rule).replaceAll("");
    boolean logs = LOG.matcher(plain).find();
    List<String> words = words(LOG.matcher(plain).replaceAll(""));
    List<Draft> drafts = List.of(new Draft(List.of(), List.of()));
    int at = 0;
    while (at < words.size()) {
      List<String> selectors = new ArrayList<>();
      int next = selectors(words, at, selectors);
      String operator = next + 1 < words.size() ? words.get(next) : "";
      boolean maps = operator.equals("vmap") || operator.equals("map");
      int operand = maps || operator.equals("!=") ? next + 1 : next;
      List<Draft> choices;
      if (selectors.isEmpty() || operand >= words.size() || operator.matches("[<>&|^]=?|set")) {
        choices = List.of(new Draft(List.of(), List.of(words.get(at++))));
      } else {
        at = operand + 1;
        StringBuilder value = new StringBuilder(words.get(operand));
        for (; at + 1 < words.size() && words.get(at).equals("."); at += 2) {
          value.append(" . ").append(words.get(at + 1));
        }
        choices = match(selectors, operator, elements(value.toString()));
      }
      drafts =
          drafts.stream()
              .flatMap(draft -> choices.stream().map(c -> draft.with(c.conditions(), c.rest())))
              .limit(MAX_ALTERNATIVES)
              .toList();
    }
    return drafts.stream().map(draft -> finish(text, draft, logs)).toList();
  }

  /** Collects the known selectors, joined by dots, that start at a word. Returns where they end. */
  private static int selectors(List<String> words, int start, List<String> into) {
    // In "fib saddr . iif oif", the devices are not selectors.
    if (start > 0 && List.of(".", "iif", "saddr", "daddr", "mark").contains(words.get(start - 1))) {
      return start;
    }
    int at = start;
    for (int length = 1; length <= LONGEST_SELECTOR && at + length <= words.size(); length++) {
      String selector = String.join(" ", words.subList(at, at + length));
      if (FIELDS.containsKey(selector)) {
        into.add(selector);
        at += length;
        if (at == words.size() || !words.get(at).equals(".")) {
          return at;
        }
        at++;
        length = 0;
      }
    }
    into.clear();
    return start;
  }

  private static List<Draft> match(List<String> selectors, String operator, List<String> elements) {
    boolean negated = operator.equals("!=");
    if (selectors.size() == 1 && !operator.endsWith("map")) {
      return List.of(new Draft(conditions(selectors.getFirst(), negated, elements), List.of()));
    }
    if (negated) {
      return List.of(
          new Draft(List.of(Condition.opaque(selectors + " " + elements, true)), List.of()));
    }
    List<Draft> choices = new ArrayList<>();
    for (String element : elements) {
      String[] entry = element.split(" : ", 2);
      String[] keys = entry[0].split(" \\. ", -1);
      List<Condition> conditions = new ArrayList<>();
      for (int i = 0; i < Math.min(keys.length, selectors.size()); i++) {
        conditions.addAll(conditions(selectors.get(i), false, List.of(keys[i])));
      }
      choices.add(new Draft(conditions, entry.length == 1 ? List.of() : words(entry[1])));
    }
    return List.copyOf(choices);
  }

  /**
   * A match, and the protocol that its header implies. An element's timeout or counter is cut off.
   */
  private static List<Condition> conditions(
      String selector, boolean negated, List<String> elements) {
    Condition match =
        Condition.of(
            FIELDS.getOrDefault(selector, selector),
            negated,
            elements.stream().map(element -> element.split(" ", 2)[0]).toList());
    String header = selector.split(" ", 2)[0];
    return switch (header) {
      case "ip", "ip6" ->
          List.of(
              Condition.of(Condition.FAMILY, false, List.of(header.equals("ip") ? "ipv4" : "ipv6")),
              match);
      case "tcp", "udp" -> List.of(Condition.of(Condition.PROTOCOL, false, List.of(header)), match);
      default -> List.of(match);
    };
  }

  private List<String> elements(String operand) {
    String set =
        operand.startsWith("@") ? sets.getOrDefault(operand.substring(1), operand) : operand;
    List<String> elements = new ArrayList<>();
    for (Matcher found = ELEMENT.matcher(set); found.find(); ) {
      String element = found.group().strip();
      if (elements.size() < MAX_PUBLIC_ELEMENTS
          || (elements.size() < MAX_ALTERNATIVES && isPrivate(element))) {
        elements.add(element);
      }
    }
    return elements;
  }

  private static boolean isPrivate(String element) {
    return PRIVATE.stream().anyMatch(Value.parse(element.split(" ", 2)[0])::overlaps);
  }

  private static HostRule finish(String text, Draft draft, boolean logs) {
    List<String> before = draft.rest().stream().takeWhile(w -> !VERDICTS.containsKey(w)).toList();
    List<String> statement = draft.rest().subList(before.size(), draft.rest().size());
    String unknown = String.join(" ", before);
    List<Condition> conditions = new ArrayList<>(draft.conditions());
    if (!unknown.isEmpty()) {
      conditions.add(Condition.opaque(unknown, false));
    }
    Verdict verdict =
        statement.isEmpty()
            ? Verdict.CONTINUE
            : VERDICTS.getOrDefault(statement.getFirst(), Verdict.CONTINUE);
    String action =
        switch (verdict) {
          case JUMP, GOTO -> statement.getLast();
          case TRANSLATE ->
              statement.contains(HostRule.MASQUERADE)
                  ? HostRule.MASQUERADE
                  : String.join(" ", statement);
          case DROP -> "";
          case ACCEPT, RETURN -> CHANGES.matcher(unknown).find() ? unknown : "";
          case CONTINUE -> CHANGES.matcher(unknown).find() ? unknown : logs ? HostRule.LOG : "";
        };
    return new HostRule(text, conditions, verdict, action);
  }

  private static List<String> words(String text) {
    return WORD.matcher(text).results().map(MatchResult::group).toList();
  }
}
