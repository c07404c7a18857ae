package io.weft.vxlan.manager;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The result of applying a desired state.
 *
 * @param found descriptions of the differences that were corrected
 * @param damage the differences caused by external changes rather than by a new plan
 * @param failures what could not be done; the next apply tries it again
 * @param lostKeys SPIs of associations that another program deleted, by peer. They are never
 *     reinstalled (INV-SEC-2), so new ones must be negotiated
 * @param keysPending the peers whose associations could not all be activated yet
 */
public record ApplyReport(
    List<String> found,
    List<String> damage,
    List<ApplyFailure> failures,
    Map<InetAddress, Set<Integer>> lostKeys,
    Set<InetAddress> keysPending) {
  public static final ApplyReport UNCHANGED = new ApplyReport(List.of(), List.of());

  /** Reports drift that was repaired. */
  public static ApplyReport repaired(List<String> damage) {
    return new ApplyReport(damage, damage, List.of());
  }

  /** Copies the collections. */
  public ApplyReport {
    found = List.copyOf(found);
    damage = List.copyOf(damage);
    failures = List.copyOf(failures);
    lostKeys = Map.copyOf(lostKeys);
    keysPending = Set.copyOf(keysPending);
  }

  /** Creates a report without key status or damage. */
  public ApplyReport(List<String> found, List<ApplyFailure> failures) {
    this(found, List.of(), failures);
  }

  /** Creates a report without key status. */
  public ApplyReport(List<String> found, List<String> damage, List<ApplyFailure> failures) {
    this(found, damage, failures, Map.of(), Set.of());
  }

  /** A copy of this report with additional failures. */
  public ApplyReport and(List<ApplyFailure> more) {
    if (more.isEmpty()) {
      return this;
    }
    List<ApplyFailure> all = new ArrayList<>(failures);
    all.addAll(more);
    return new ApplyReport(found, damage, all, lostKeys, keysPending);
  }

  /** Merges this report with a later one. */
  public ApplyReport and(ApplyReport other) {
    if (other.equals(UNCHANGED)) {
      return this;
    }
    List<String> all = new ArrayList<>(found);
    all.addAll(other.found);
    List<String> damaged = new ArrayList<>(damage);
    damaged.addAll(other.damage);
    Map<InetAddress, Set<Integer>> lost = new HashMap<>(lostKeys);
    lost.putAll(other.lostKeys);
    Set<InetAddress> pending = new HashSet<>(keysPending);
    pending.addAll(other.keysPending);
    return new ApplyReport(all, damaged, failures, lost, pending).and(other.failures);
  }

  /** Whether the host is now as desired. */
  public boolean complete() {
    return failures.isEmpty();
  }
}
