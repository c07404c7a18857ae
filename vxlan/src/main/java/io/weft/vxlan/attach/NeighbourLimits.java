package io.weft.vxlan.attach;

import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.NeighbourTable;
import io.weft.vxlan.kernel.Sysctl;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Grows the neighbour tables with the endpoints, and after an overflow. It never shrinks them. */
public final class NeighbourLimits implements Manager {
  private static final Logger LOG = LoggerFactory.getLogger(NeighbourLimits.class);

  /** The largest table limit to set. Entries are allocated on demand, at about 512 bytes each. */
  private static final int MAX_ENTRIES = 1 << 18;

  /** Room for the host's own neighbours. */
  private static final int HOST_ENTRIES = 512;

  private final Kernel host;

  /** By family: the table when it was first seen with its current limit. */
  private final Map<Boolean, NeighbourTable> baseline = new TreeMap<>();

  private List<NeighbourTable> tables = List.of();

  public NeighbourLimits(Kernel host) {
    this.host = host;
  }

  @Override
  public String name() {
    return "neighbour-table";
  }

  @Override
  public boolean critical() {
    return false;
  }

  @Override
  public Degradation describe(ApplyFailure failure, String cause) {
    String remedy = failure.remedy();
    return remedy != null
        ? Degradation.warn("neighbour-table", failure.text(), remedy)
        : Degradation.warn(
            "host-check-failed",
            "cannot read the neighbour tables: " + cause,
            Degradation.RETRYING);
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    if (tables.isEmpty() || depth == ReconcileDepth.RESYNC) {
      tables = host.neighbourTables(); // the dump lists every device
    }
    // Each local endpoint may resolve every endpoint of its network.
    long entries =
        desired.networks().stream()
            .mapToLong(n -> (long) n.ports().size() * (n.ports().size() + n.fdb().size()))
            .sum();
    return ApplyReport.UNCHANGED.and(
        tables.stream().flatMap(table -> size(table, entries).stream()).toList());
  }

  Optional<ApplyFailure> size(NeighbourTable table, long endpointEntries) {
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
    if (limit <= MAX_ENTRIES && raise(table, 3, (int) limit) && raise(table, 2, (int) limit / 2)) {
      tables = List.of(); // the next pass reads the new limit
      return Optional.empty();
    }
    String detail =
        "the %s neighbour table holds %d entries and %s"
            .formatted(
                table.ipv6() ? "IPv6" : "IPv4",
                table.limit(),
                overflowed ? "has overflowed" : "may be too small for this host's endpoints");
    return Optional.of(
        new ApplyFailure(null, detail, "sysctl -w " + table.sysctl(3) + "=" + limit));
  }

  /**
   * Raises a neighbour table threshold. Returns false if it cannot, as in a container or outside
   * the initial network namespace.
   */
  private boolean raise(NeighbourTable table, int threshold, int value) {
    Sysctl sysctl = Sysctl.neighbourThreshold(table.ipv6(), threshold);
    OptionalInt actual = host.sysctl(sysctl);
    if (actual.orElse(value) < value) {
      if (!host.apply(List.of(new KernelChange.SetSysctl(sysctl, value))).isEmpty()) {
        return false;
      }
      LOG.info("event=sysctl-raised name={} value={}", table.sysctl(threshold), value);
    }
    return actual.isPresent();
  }
}
