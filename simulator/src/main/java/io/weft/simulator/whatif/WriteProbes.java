package io.weft.simulator.whatif;

import io.weft.simulator.fleet.run.Rehearsal;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** One registry write from each running host, retried until it commits. */
final class WriteProbes {
  private final Rehearsal cluster;
  private final long startMillis;
  private final SortedSet<Integer> due;
  private final SortedSet<Integer> pending;
  private final SortedMap<Integer, Long> tookMillis = new TreeMap<>();

  WriteProbes(Rehearsal cluster) {
    this.cluster = cluster;
    startMillis = cluster.nowMillis();
    due = new TreeSet<>(cluster.running());
    pending = new TreeSet<>(due);
  }

  void send() {
    while (!due.isEmpty()) {
      int host = due.removeFirst();
      cluster.write(
          host,
          committed -> {
            if (committed) {
              pending.remove(host);
              tookMillis.put(host, cluster.nowMillis() - startMillis);
            } else {
              due.add(host);
            }
          });
    }
  }

  SortedSet<Integer> pending() {
    return pending;
  }

  /** The time until the host's write committed, or until now. */
  long millis(int host) {
    return tookMillis.getOrDefault(host, cluster.nowMillis() - startMillis);
  }
}
