package io.weft.node.dns.rules;

import io.weft.collect.BoundedMap;
import java.util.List;
import java.util.SequencedMap;

/** The name that last led to each CNAME target, for clients that follow a chain themselves. */
final class Origins {
  private static final int MAX_TARGETS = 256;

  private final SequencedMap<String, String> byTarget = BoundedMap.inInsertionOrder(MAX_TARGETS);

  void add(String name, List<String> targets) {
    targets.forEach(target -> byTarget.putLast(target, name));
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
