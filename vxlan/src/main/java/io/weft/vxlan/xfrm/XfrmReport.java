package io.weft.vxlan.xfrm;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The result of an XFRM reconcile.
 *
 * @param found one line per attempted change
 * @param damage the subset that repaired previously applied policies
 * @param failures one line per failed change or SA that needs a rekey
 * @param lost the SPIs that need a rekey, by peer
 * @param refused peers whose SA or policy the kernel rejected
 */
public record XfrmReport(
    List<String> found,
    List<String> damage,
    List<String> failures,
    Map<InetAddress, Set<Integer>> lost,
    Set<InetAddress> refused) {

  public XfrmReport {
    found = List.copyOf(found);
    damage = List.copyOf(damage);
    failures = List.copyOf(failures);
    lost = Map.copyOf(lost);
    refused = Set.copyOf(refused);
  }
}
