package io.weft.simulator.history;

import java.util.List;
import java.util.Optional;

/** The operations on one key of a test's history. The report reads them after the run. */
public interface ClientHistory {
  /** How a call ended. */
  enum Status {
    OK,
    FAILED,
    OPEN
  }

  /** A call's part in a violation. */
  enum Role {
    /** No order explains its result. */
    CULPRIT,
    /** It overlaps the culprit. */
    CONCURRENT,
    /** It wrote the value that the culprit read. */
    SOURCE,
    /** It is among the last to end before the culprit began. */
    EARLIER,
    NONE
  }

  /**
   * One operation.
   *
   * @param host where it was made; 0 for the script
   * @param untilNanos meaningless while the call is open
   * @param result such as {@code returned '3'}
   */
  record ClientCall(
      String key,
      int host,
      long fromNanos,
      long untilNanos,
      String name,
      Status status,
      String result,
      Role role) {}

  /**
   * A violation of linearizability.
   *
   * @param atNanos when the culprit returned
   * @param headline the start of the assertion's message
   * @param reason why no order fits
   */
  record Anomaly(long atNanos, String headline, String reason) {}

  /** The calls in the order of their starts. They have roles only if {@code blame} is set. */
  List<ClientCall> calls(boolean blame);

  /** What the latest check found. */
  Optional<Anomaly> anomaly();
}
