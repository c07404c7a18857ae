package io.weft.chaos.nemesis;

import java.util.List;
import java.util.Optional;

/** A generated fault that has not been injected yet. */
public interface Disturbance {
  /** The kind of fault, such as "leader": faults of one kind are measured together. */
  String kind();

  /** The history entry for the start of this fault. */
  FaultAction act();

  /** The history entry for the end of this fault. */
  FaultAction end();

  /** Whether a quorum stays reachable, so that writes must continue. */
  default boolean leavesMajority() {
    return true;
  }

  /** The hosts that this fault removes from the cluster. They may return without endpoints. */
  default List<String> parted() {
    return List.of();
  }

  /** The hosts whose agents may exit while this fault is active. */
  default List<String> mayEnd() {
    return List.of();
  }

  /** Injects the fault. */
  void strike();

  /**
   * Verifies that the fault is active.
   *
   * @throws RuntimeException if not, which is a harness error
   */
  void prove();

  /**
   * Heals the fault, and returns after verifying that it is gone.
   *
   * @throws io.weft.node.api.ApiException if an agent fails, which is a violation
   * @throws io.weft.chaos.cluster.ClusterException on a harness error
   */
  void lift();

  /**
   * Waits for the cluster to repair itself, after all of the round's faults are removed.
   *
   * @throws io.weft.node.api.ApiException if it does not
   */
  default void awaitRecovery() {}

  /** Removes what had to stay until the end of the round. */
  default void tidy() {}

  /** Failures that the cluster recovered from. Only another fault excuses them. */
  default Optional<String> setback() {
    return Optional.empty();
  }
}
