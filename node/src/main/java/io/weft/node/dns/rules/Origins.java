package io.weft.node.dns.rules;

import java.util.LinkedHashMap;
import java.util.List;

/** The name that last led to each CNAME target, for clients that follow a chain themselves. */
final class Origins {
  private static final int MAX_TARGETS = 256;

  private final LinkedHashMap<String, String> byTarget = new LinkedHashMap<>();

  void add(String name, List<String> targets) {
    targets.forEach(target -> byTarget.putLast(target, name));
    while (byTarget.size() > MAX_TARGETS) {
      byTarget.pollFirstEntry();
    }
  }

  /** The name itself if nothing led to it. */
  String of(String target) {
    return byTarget.getOrDefault(target, target);
  }

  /** The names that an answer for a chain of aliases counts for, starting with the client's. */
  List<String> names(List<String> chain) {
    String origin = of(chain.getFirst());
    return chain.size() > 1 || origin.equals(chain.getFirst())
        ? chain
        : List.of(origin, chain.getFirst());
  }
}
