package io.weft.node.underlay;

import io.weft.overlay.agent.control.Problem;
import io.weft.vxlan.kernel.NeighbourTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Grows the neighbour tables with the endpoints, and warns where it cannot. */
final class NeighbourTask implements HostTask {

  private static final Logger LOG = LoggerFactory.getLogger(NeighbourTask.class);
  private static final int INTERVAL_SECONDS = 5;

  /** The dump lists every device, so the interval grows by a second for this many endpoints. */
  private static final int ENDPOINTS_PER_SECOND = 40;

  /** Entries are allocated on demand, at about 512 bytes each. */
  private static final int MAX_ENTRIES = 1 << 18;

  /** Room for the host's own neighbours. */
  private static final int HOST_ENTRIES = 512;

  private final Path sysctls;

  /** By family: the table when it was first seen with its current limit. */
  private final Map<Boolean, NeighbourTable> baseline = new HashMap<>();

  private List<Problem> problems = List.of();
  private long dueNanos = Long.MIN_VALUE;
  private boolean skipped;

  NeighbourTask(Path sysctls) {
    this.sysctls = sysctls;
  }

  @Override
  public List<Problem> run(Snapshot state) {
    skipped = System.nanoTime() < dueNanos;
    if (!skipped) {
      dueNanos =
          System.nanoTime()
              + TimeUnit.SECONDS.toNanos(
                  INTERVAL_SECONDS + (long) state.endpoints().size() / ENDPOINTS_PER_SECOND);
      // Each local endpoint may resolve every endpoint of its network.
      long entries =
          state.present().stream()
              .mapToLong(n -> (long) n.ports().size() * (n.ports().size() + n.fdb().size()))
              .sum();
      problems =
          NeighbourTable.read().stream().flatMap(table -> size(table, entries).stream()).toList();
    }
    return problems;
  }

  Optional<Problem> size(NeighbourTable table, long endpointEntries) {
    NeighbourTable first =
        baseline.merge(table.ipv6(), table, (old, now) -> old.limit() == now.limit() ? old : now);
    boolean overflowed = table.overflows() > first.overflows();
    long needed =
        Math.max(
            Math.min(endpointEntries + HOST_ENTRIES, MAX_ENTRIES),
            overflowed ? table.limit() + 1L : 0);
    if (needed <= table.limit()) {
      return Optional.empty();
    }
    long limit = Long.highestOneBit(needed - 1) * 2;
    if (limit <= MAX_ENTRIES && raise(table, limit)) {
      return Optional.empty();
    }
    return Optional.of(
        Problem.warn(
            "neighbour-table",
            "the %s neighbour table holds %d entries and %s"
                .formatted(
                    table.ipv6() ? "IPv6" : "IPv4",
                    table.limit(),
                    overflowed ? "has overflowed" : "may be too small for this host's endpoints"),
            "sysctl -w %s=%d".formatted(table.sysctl(3), limit)));
  }

  private boolean raise(NeighbourTable table, long limit) {
    try {
      raise(table.sysctl(3), limit);
      raise(table.sysctl(2), limit / 2);
      return true;
    } catch (IOException _) {
      return false; // in a container, or outside the initial network namespace
    }
  }

  private void raise(String name, long value) throws IOException {
    Path file = sysctls.resolve(name.replace('.', '/'));
    if (Long.parseLong(Files.readAllLines(file).getFirst()) < value) {
      Files.writeString(file, Long.toString(value), StandardOpenOption.WRITE);
      LOG.info("event=sysctl-raised name={} value={}", name, value);
    }
  }

  @Override
  public boolean needsRetry() {
    return skipped;
  }
}
