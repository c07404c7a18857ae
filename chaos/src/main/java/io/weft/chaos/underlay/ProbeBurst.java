package io.weft.chaos.underlay;

import io.weft.chaos.cluster.LiveCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The result of a burst of numbered datagrams between two hosts.
 *
 * @param arrivals in order of arrival
 */
public record ProbeBurst(List<Arrival> arrivals) {
  private static final int DATAGRAMS = 40;

  /**
   * A received datagram.
   *
   * @param millis since the burst began
   */
  public record Arrival(int number, long millis) {}

  /** Copies the list. */
  public ProbeBurst {
    arrivals = List.copyOf(arrivals);
  }

  /** Sends the probes, and listens until enough have arrived or the timeout expires. */
  public static ProbeBurst between(
      LiveCluster cluster, String from, String to, int listenMillis, Predicate<ProbeBurst> enough) {
    try (ProbeSockets sender = new ProbeSockets(cluster, from);
        ProbeSockets receiver = new ProbeSockets(cluster, to)) {
      List<Arrival> arrivals = new ArrayList<>();
      long beganNanos = System.nanoTime();
      for (int number = 0; number < DATAGRAMS; number++) {
        sender.send(receiver, number);
      }
      while (true) {
        List<Integer> come = receiver.received();
        long millis = (System.nanoTime() - beganNanos) / 1_000_000;
        come.forEach(number -> arrivals.add(new Arrival(number, millis)));
        ProbeBurst sofar = new ProbeBurst(arrivals);
        if (millis > listenMillis || enough.test(sofar)) {
          return sofar;
        }
        ProbeSockets.linger();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether this burst shows the effects of a shim with this impairment and delay. */
  public boolean shows(Impairment impairment, int millis) {
    List<Integer> firsts = arrivals.stream().map(Arrival::number).distinct().toList();
    return switch (impairment) {
      case DELAY -> !arrivals.isEmpty() && arrivals.getFirst().millis() >= millis;
      case REORDER -> !firsts.equals(firsts.stream().sorted().toList());
      case DUPLICATE -> firsts.size() < arrivals.size();
      case REPLAY -> firsts.size() < arrivals.size() && arrivals.getLast().millis() >= millis;
    };
  }

  /** Whether every probe has arrived. */
  public boolean isWhole() {
    return arrivals.stream().map(Arrival::number).distinct().count() == DATAGRAMS;
  }
}
