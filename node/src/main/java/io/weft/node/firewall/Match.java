package io.weft.node.firewall;

import java.util.Comparator;
import java.util.stream.Stream;

/** Whether a condition holds; {@link #MAYBE} if it is not understood or depends on state. */
enum Match {
  NO,
  MAYBE,
  YES;

  static Match of(boolean holds) {
    return holds ? YES : NO;
  }

  static Match all(Stream<Match> matches) {
    return matches.min(Comparator.naturalOrder()).orElse(YES);
  }

  static Match any(Stream<Match> matches) {
    return matches.max(Comparator.naturalOrder()).orElse(NO);
  }

  Match negatedIf(boolean negated) {
    return negated && this != MAYBE ? of(this == NO) : this;
  }

  static Match device(String pattern, String wildcard, String name) {
    return of(
        pattern.endsWith(wildcard)
            ? name.startsWith(pattern.substring(0, pattern.length() - 1))
            : name.equals(pattern));
  }
}
