package io.weft.node.resource.verify;

import io.weft.overlay.registry.Host;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The host of a client and the host of a server, which may be the same. */
record Pair(Host from, Host to) {
  private static final int PEERS_PER_HOST = 3;

  static Pair within(Host host) {
    return new Pair(host, host);
  }

  /** Each host with itself and its successors on a ring, so that each both sends and receives. */
  static List<Pair> among(List<Host> hosts) {
    List<Pair> pairs = new ArrayList<>();
    for (int i = 0; i < hosts.size(); i++) {
      for (int step = 0; step <= PEERS_PER_HOST && step < hosts.size(); step++) {
        pairs.add(new Pair(hosts.get(i), hosts.get((i + step) % hosts.size())));
      }
    }
    pairs.sort(Comparator.comparing((Pair p) -> p.from.name()).thenComparing(p -> p.to.name()));
    return pairs;
  }

  boolean isLocal() {
    return from.equals(to);
  }
}
