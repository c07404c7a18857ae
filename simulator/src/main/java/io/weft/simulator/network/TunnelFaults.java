package io.weft.simulator.network;

import java.util.ArrayList;
import java.util.List;

/** Faults that affect only tunnel packets. */
public final class TunnelFaults {

  private final List<int[]> blocked = new ArrayList<>();
  private final List<Narrow> narrow = new ArrayList<>();

  private record Narrow(List<Integer> hosts, int bytes) {}

  /** Drops IP protocol 50 on these directed pairs until the result is run. */
  public Runnable blockEsp(List<int[]> pairs) {
    blocked.addAll(pairs);
    return () -> blocked.removeAll(pairs);
  }

  /** Drops larger packets from and to these hosts until the result is run. */
  public Runnable narrow(List<Integer> hosts, int bytes) {
    Narrow fault = new Narrow(hosts, bytes);
    narrow.add(fault);
    return () -> narrow.remove(fault);
  }

  public boolean drops(int from, int to, boolean protocol50, int bytes) {
    for (Narrow fault : narrow) {
      if (bytes > fault.bytes() && (fault.hosts().contains(from) || fault.hosts().contains(to))) {
        return true;
      }
    }
    return protocol50
        && !blocked.isEmpty()
        && blocked.stream().anyMatch(pair -> pair[0] == from && pair[1] == to);
  }
}
