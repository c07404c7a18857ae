package io.weft.chaos.nemesis;

import java.util.List;
import java.util.Optional;

/** One fault, drawn but not yet in place. */
public interface Disturbance {
  /** What sort it is, such as "leader": faults of one kind are measured together. */
  String kind();

  /** How the history names it. */
  Act act();

  /** How the history names its end. */
  Act end();

  /** Whether a majority of the voters runs on and can be reached, so that writes must go on. */
  boolean leavesMajority();

  /** The hosts that leave or are removed by it, and may come back without their endpoints. */
  default List<String> parted() {
    return List.of();
  }

  /** The hosts whose agents may be gone while it holds. */
  default List<String> mayEnd() {
    return List.of();
  }

  /** Puts it in place, and returns as soon as it is. */
  void strike();

  /**
   * Sees that it holds.
   *
   * @throws RuntimeException when it does not: an error of the run
   */
  void prove();

  /**
   * Lifts it, and returns once it was seen to be gone.
   *
   * @throws io.weft.node.api.ApiException when an agent does not do its part: a violation
   * @throws io.weft.chaos.cluster.ClusterException when the run cannot do its own: an error
   */
  void lift();

  /**
   * Waits until the cluster has mended what no one else can. All faults of the round are lifted by
   * then: another may have kept it from that.
   *
   * @throws io.weft.node.api.ApiException when it does not
   */
  default void awaitMended() {}

  /** Takes away what the cluster has had to live with until the end of the round. */
  default void tidy() {}

  /**
   * What went wrong in the cluster on the way, and was made up for: nothing but another fault
   * excuses that.
   */
  default Optional<String> setback() {
    return Optional.empty();
  }
}
