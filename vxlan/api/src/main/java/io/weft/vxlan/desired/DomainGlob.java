package io.weft.vxlan.desired;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Matches patterns such as {@code s3.*.amazonaws.com} as Cilium does: {@code *} stays within one
 * label, and a leading {@code **.} stands for one or more labels. Endpoints choose the names, so
 * this avoids regular expressions, which can backtrack exponentially.
 */
final class DomainGlob {
  private DomainGlob() {}

  /** Whether the pattern matches the name. Both arguments are lowercase, without a trailing dot. */
  static boolean matches(String pattern, String name) {
    String prefix = DomainSyntax.subdomainPrefix(pattern);
    String[] globs = pattern.substring(prefix.length()).split("\\.", -1);
    List<String> labels = List.of(name.split("\\.", -1));
    int extra = labels.size() - globs.length;
    return (prefix.isEmpty() ? extra == 0 : extra > 0)
        && !labels.contains("")
        && IntStream.range(0, globs.length)
            .allMatch(i -> matchesLabel(globs[i], labels.get(extra + i)));
  }

  private static boolean matchesLabel(String glob, String label) {
    String[] literals = glob.split("\\*", -1);
    if (literals.length == 1) {
      return glob.equals(label);
    }
    int end = literals[0].length();
    for (int i = 1; i < literals.length - 1; i++) {
      int start = label.indexOf(literals[i], end);
      if (start < 0) {
        return false;
      }
      end = start + literals[i].length();
    }
    return label.startsWith(literals[0])
        && label.substring(end).endsWith(literals[literals.length - 1]);
  }
}
