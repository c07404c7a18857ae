package io.weft.vxlan.xfrm;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a reconcile of IPsec did.
 *
 * @param found what was not as desired, in words, one line for each change that was tried
 * @param damage the part of it about policies that the reconcile before had wanted too
 * @param failures one line for each that failed, and for each association that must be replaced
 * @param lost SPIs of the associations that must be replaced, by peer
 * @param refused the peers for which the kernel did not take an association or its policy
 */
public record XfrmReport(
    List<String> found,
    List<String> damage,
    List<String> failures,
    Map<InetAddress, Set<Integer>> lost,
    Set<InetAddress> refused) {

  /** Copies them all. */
  public XfrmReport {
    found = List.copyOf(found);
    damage = List.copyOf(damage);
    failures = List.copyOf(failures);
    lost = Map.copyOf(lost);
    refused = Set.copyOf(refused);
  }
}
