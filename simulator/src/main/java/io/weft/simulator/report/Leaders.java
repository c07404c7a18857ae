package io.weft.simulator.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The timeline of Raft leaders. Terms overlap until a deposed leader steps down. */
final class Leaders {
  record Term(long fromNanos, long untilNanos, int host, long term) {
    Term until(long nanos) {
      return new Term(fromNanos, Math.min(untilNanos, nanos), host, term);
    }
  }

  private final List<Term> terms = new ArrayList<>();

  /** Indexes into {@link #terms}, by host. */
  private final Map<Integer, Integer> current = new TreeMap<>();

  void leads(long atNanos, int host, long term) {
    Integer index = current.get(host);
    if (index == null || terms.get(index).term() != term) {
      stepsDown(atNanos, host);
      current.put(host, terms.size());
      terms.add(new Term(atNanos, Long.MAX_VALUE, host, term));
    }
  }

  void stepsDown(long atNanos, int host) {
    Integer index = current.remove(host);
    if (index != null) {
      terms.set(index, terms.get(index).until(atNanos));
    }
  }

  List<Term> until(long endNanos) {
    return terms.stream().map(term -> term.until(endNanos)).toList();
  }
}
