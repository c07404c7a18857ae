package io.weft.node.firewall;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** An option of an iptables rule, such as {@code ! -s 10.0.0.0/8}. */
public record IptablesOption(boolean negated, String name, String value) {
  private static final Pattern WORD = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|\\S+");

  /** The options that follow {@code -A CHAIN} in a line of iptables-save. */
  public static List<IptablesOption> parse(String rule) {
    List<String> words = WORD.matcher(rule).results().map(MatchResult::group).toList();
    List<IptablesOption> options = new ArrayList<>();
    int next = 2;
    while (next < words.size()) {
      boolean negated = words.get(next).equals("!") && next + 1 < words.size();
      int name = negated ? next + 1 : next;
      next = Math.min(words.size(), name + (words.get(name).equals("--comment") ? 2 : 1));
      while (next < words.size()
          && !words.get(next).startsWith("-")
          && !words.get(next).equals("!")) {
        next++;
      }
      options.add(
          new IptablesOption(
              negated, words.get(name), String.join(" ", words.subList(name + 1, next))));
    }
    return options;
  }

  /** Whether this option names the target. Those after it belong to the target. */
  public boolean isTarget() {
    return name.equals("-j") || name.equals("-g");
  }
}
