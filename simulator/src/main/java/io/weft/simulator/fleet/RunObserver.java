package io.weft.simulator.fleet;

import io.weft.simulator.history.ClientHistory;
import java.util.Map;
import java.util.function.BiPredicate;

/** Observes a run for recordings and reports. Must not affect the run. */
public interface RunObserver {
  /** Ignores everything. */
  RunObserver NONE =
      new RunObserver() {
        @Override
        public boolean wantsViews() {
          return false;
        }
      };

  /** The channel name reported for datagrams. */
  String DATAGRAMS = "UDP";

  /**
   * Reports an event.
   *
   * @param host the host's number, from 1; 0 for none
   * @param kind such as {@code member-failed}
   */
  default void event(long atNanos, String kind, int host, String detail) {}

  /** Reports what the service in a user's test did. */
  default void service(ServiceStep step) {}

  /** Supplies the test's decoder for the payloads of its service. */
  default void decoder(ServiceStep.Decoder decoder) {}

  /** Reports a new key in a test's history. */
  default void history(ClientHistory key) {}

  /** Whether to call {@link #view}, which is expensive in large fleets. */
  default boolean wantsViews() {
    return true;
  }

  /** Reports the virtual time, several times per virtual second. */
  default void passed(long atNanos) {}

  /** A host's view of the others: alive, suspect, failed or left. */
  default void view(long atNanos, int host, Map<Integer, String> statesOfOthers) {}

  /** A fault begins. {@code untilNanos} is 0 if it is instantaneous or permanent. */
  default void fault(long atNanos, long untilNanos, String kind, String detail) {}

  /** Connectivity changed. During the call, {@code cut} tests whether a path is fully blocked. */
  default void partitioned(long atNanos, BiPredicate<Integer, Integer> cut) {}

  /** Whether a host acts as the Raft leader; may repeat. A host that stops reports nothing. */
  default void leadership(long atNanos, int host, long term, boolean leads) {}

  /** An encoded registry command, at its first commit. */
  default void committed(byte[] command) {}

  /** The outcome of a client's registry write that began at {@code atNanos}. */
  default void write(long atNanos, int host, long tookNanos, boolean completed) {}

  /** A frame that INV-NET-6 requires has passed a cut, a NAT or a region boundary. */
  default void routed(long atNanos, int from, int to) {}

  /** A datagram or a message on a link, when it is sent. */
  default void message(long atNanos, int from, int to, String channel, int bytes) {}

  /** A datagram or a message on a link, when it arrives. */
  default void arrived(long atNanos, int from, int to, String channel, long tookNanos) {}
}
