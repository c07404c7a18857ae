package io.weft.hostnet.policy;

import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableCounters;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Packets dropped since the tables were created. */
public final class DropCounters {
  static final String SPOOFED = "spoofed";
  static final String UNSAMPLED = "unsampled";
  static final String UNSAMPLED_DNS = "unsampled-dns";

  private final Map<String, Long> packets = new HashMap<>();

  private DropCounters() {}

  /** Reads the counters in the calling thread's network namespace. */
  public static DropCounters read(KernelSupport kernel) {
    DropCounters counters = new DropCounters();
    if (kernel.bridgeTables()) {
      Stream.of(PolicyTables.OWNED, PolicyTables.PLAIN)
          .flatMap(name -> Stream.of(Table.bridge(name), Table.inet(name)))
          .forEach(table ->
              TableCounters.read(table)
                  .forEach((name, count) -> counters.packets.merge(name, count, Long::sum)));
    }
    return counters;
  }

  /** Packets denied to or from the endpoints that a policy isolates. */
  public long denied(String policy) {
    return packets.getOrDefault(SetNames.denials(policy), 0L);
  }

  /** Packets that opened a new flow, but exceeded the sampling rate. */
  public long unsampled() {
    return packets.getOrDefault(UNSAMPLED, 0L);
  }

  /** DNS responses that exceeded the sampling rate. */
  public long unsampledDns() {
    return packets.getOrDefault(UNSAMPLED_DNS, 0L);
  }

  /** Frames that failed a source check. */
  public long spoofed() {
    return packets.getOrDefault(SPOOFED, 0L);
  }
}
