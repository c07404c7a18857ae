package io.weft.node.lab;

import io.weft.vxlan.nftables.RuleWriter;
import io.weft.vxlan.nftables.TableChange;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * What the router between the hosts of a lab throws away: packets between hosts that are cut apart,
 * and a share of the packets of hosts with loss. One nf_tables table of the family inet (linux/
 * netfilter/nf_tables.h), replaced as a whole in one transaction, so that no moment lies between
 * two states. Hosts are told by the router's devices: that holds for IPv4, IPv6 and every protocol.
 *
 * <pre>
 * chain forward { [meta l4proto P] iif . oif { cuts } drop; iif == N, numgen random mod 10000 &lt; P drop; oif == N, ... }
 * </pre>
 */
final class WireRules {
  /** Loss is counted in parts of this. */
  static final int LOSS_SCALE = 10_000;

  private static final String TABLE = "weftlab";
  private static final String CHAIN = "forward";

  /** Packets that come in by one device and would go out by another. */
  record Cut(int fromDevice, int toDevice) implements Comparable<Cut> {
    @Override
    public int compareTo(Cut other) {
      int byFrom = Integer.compare(fromDevice, other.fromDevice);
      return byFrom != 0 ? byFrom : Integer.compare(toDevice, other.toDevice);
    }
  }

  private WireRules() {}

  /**
   * One transaction that puts these rules in the place of all former ones.
   *
   * @param only cuts lose this protocol and no other; null for all
   * @param lossByDevice parts of {@link #LOSS_SCALE} that are lost in each direction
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
    lossByDevice.forEach(
        (device, share) -> {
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
