package io.weft.lab;

import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.TableChange;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The router's partition and loss rules: one inet table, replaced atomically. Hosts are matched by
 * interface, which covers both IP families and every protocol.
 */
final class WireRules {
  /** The denominator of loss rates. */
  static final int LOSS_SCALE = 10_000;

  private static final String TABLE = "weftlab";
  private static final String CHAIN = "forward";

  /** Matches packets by input and output interface. */
  record Cut(int fromDevice, int toDevice) implements Comparable<Cut> {
    @Override
    public int compareTo(Cut other) {
      int byFrom = Integer.compare(fromDevice, other.fromDevice);
      return byFrom != 0 ? byFrom : Integer.compare(toDevice, other.toDevice);
    }
  }

  private WireRules() {}

  /**
   * A transaction that replaces all rules.
   *
   * @param only the protocol that cuts drop; null for all
   * @param lossByDevice in parts of {@link #LOSS_SCALE}, in each direction
   */
  static TableChange replace(
      SortedSet<Cut> cuts, @Nullable WireProtocol only, SortedMap<Integer, Integer> lossByDevice) {
    TableChange change = new TableChange(TABLE).delete();
    if (!cuts.isEmpty() || !lossByDevice.isEmpty()) {
      change.create().chain(CHAIN, TableChange.FORWARD, 0);
    }
    if (!cuts.isEmpty()) {
      rule(change, only)
          .through(cuts.stream().map(cut -> new int[] {cut.fromDevice(), cut.toDevice()}).toList())
          .drop();
    }
    lossByDevice.forEach((device, share) -> {
      change.rule(CHAIN).inBy(device).byChance(share, LOSS_SCALE).drop();
      change.rule(CHAIN).outBy(device).byChance(share, LOSS_SCALE).drop();
    });
    return change;
  }

  /** Adds a cut between the host at a device and an address beyond this router. */
  static void add(
      TableChange change, RouterFaults.RemoteCut cut, int device, @Nullable WireProtocol only) {
    change.create().chain(CHAIN, TableChange.FORWARD, 0);
    if (cut.outbound()) {
      rule(change, only).inBy(device).to(cut.address()).drop();
    } else {
      rule(change, only).outBy(device).from(List.of(cut.address())).drop();
    }
  }

  private static RuleWriter rule(TableChange change, @Nullable WireProtocol only) {
    return only == null ? change.rule(CHAIN) : change.rule(CHAIN).protocol(only.number());
  }
}
