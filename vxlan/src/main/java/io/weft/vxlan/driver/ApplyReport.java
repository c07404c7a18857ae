package io.weft.vxlan.driver;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What applying a desired state did.
 *
 * @param found what was not as desired and was changed, in words; empty when all was
 * @param failures what could not be done; the next apply tries it again
 * @param lostKeys SPIs of associations that somebody else took away, by peer: they never come back
 *     (INV-SEC-2), new ones must be agreed
 */
public record ApplyReport(
    List<String> found, List<ApplyFailure> failures, Map<InetAddress, Set<Integer>> lostKeys) {
  /** Copies all three. */
  public ApplyReport {
    found = List.copyOf(found);
    failures = List.copyOf(failures);
    lostKeys = Map.copyOf(lostKeys);
  }

  /** Of what has no keys. */
  public ApplyReport(List<String> found, List<ApplyFailure> failures) {
    this(found, failures, Map.of());
  }

  /** The same with more failures. */
  public ApplyReport and(List<ApplyFailure> more) {
    if (more.isEmpty()) {
      return this;
    }
    List<ApplyFailure> all = new ArrayList<>(failures);
    all.addAll(more);
    return new ApplyReport(found, all, lostKeys);
  }

  /** What both did, one after the other. */
  ApplyReport and(ApplyReport other) {
    List<String> all = new ArrayList<>(found);
    all.addAll(other.found);
    Map<InetAddress, Set<Integer>> lost = new HashMap<>(lostKeys);
    lost.putAll(other.lostKeys);
    return new ApplyReport(all, failures, lost).and(other.failures);
  }

  /** Whether the host is now as desired. */
  public boolean complete() {
    return failures.isEmpty();
  }
}
