package io.weft.chaos.workload;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Pause;
import io.weft.chaos.nemesis.StuckException;
import io.weft.simulator.checker.Checker;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The clients' operations during faults, and the checkers of their history. */
public interface Workload {
  /** The workload's name on the command line. */
  String name();

  /** A one-line description. */
  String description();

  /** Whether this workload attaches endpoints. */
  boolean hasEndpoints();

  /** Whether it saturates the CPU, so that a matrix includes it only on request. */
  default boolean takesTheMachine() {
    return false;
  }

  /** The default limit on a fault's duration, long enough for failures to be declared. */
  default long holdMillis(int hosts) {
    return 30_000;
  }

  /** The checkers for a round's history. */
  List<Checker> checkers();

  /**
   * The metrics of a round's history, by name. A run reports the maximum of those whose names end
   * in "Millis", and the sum of the others.
   */
  default SortedMap<String, Long> figures(List<Operation> history) {
    return new TreeMap<>();
  }

  /**
   * Begins a round, which creates its own resources. No fault is active, and all agents are
   * running.
   */
  Round begin(LiveCluster cluster, HistoryRecorder recorder, int number);

  /** The work of one round. It is always closed, and must then stop everything that it started. */
  interface Round extends AutoCloseable {
    /**
     * Sends one request and returns its outcome. Called concurrently, with one client per thread.
     */
    OperationType ask(Client client, String host, RandomGenerator random);

    /** As {@link #ask}, but never writes. Does nothing if no checker needs such reads. */
    default void observe(Client client, String host, RandomGenerator random) {}

    /** Before {@link #settle}: this host had left or was removed, and is a member again. */
    default void cameBack(String host) {}

    /**
     * Waits for the given time before {@link #settle}. No failure is excused during this period.
     */
    default void calm(long millis) {
      Pause.millis(millis);
    }

    /**
     * Reads the final state on every host and removes it, after clients and faults have stopped.
     *
     * @throws StuckException if a host does not respond
     */
    void settle();

    @Override
    default void close() {}
  }
}
