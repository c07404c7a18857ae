package io.weft.chaos.underlay;

import io.weft.chaos.cluster.LiveCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * What became of numbered datagrams that one host sent to another in a row.
 *
 * @param arrivals in the order in which they came
 */
public record Volley(List<Arrival> arrivals) {
  private static final int DATAGRAMS = 40;

  /**
   * One that came.
   *
   * @param millis since the first of all was sent
   */
  public record Arrival(int number, long millis) {}

  /** Copies the list. */
  public Volley {
    arrivals = List.copyOf(arrivals);
  }

  /** Sends them, and listens until it has seen enough, for so long at most. */
  public static Volley between(
      LiveCluster cluster, String from, String to, int listenMillis, Predicate<Volley> enough) {
    try (Station sender = new Station(cluster, from);
        Station receiver = new Station(cluster, to)) {
      List<Arrival> arrivals = new ArrayList<>();
      long beganNanos = System.nanoTime();
      for (int number = 0; number < DATAGRAMS; number++) {
        sender.send(receiver, number);
      }
      while (true) {
        List<Integer> come = receiver.received();
        long millis = (System.nanoTime() - beganNanos) / 1_000_000;
        come.forEach(number -> arrivals.add(new Arrival(number, millis)));
        Volley sofar = new Volley(arrivals);
        if (millis > listenMillis || enough.test(sofar)) {
          return sofar;
        }
        Station.linger();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether it bears the marks of a shim with this mischief and time. */
  public boolean shows(Mischief mischief, int millis) {
    List<Integer> firsts = arrivals.stream().map(Arrival::number).distinct().toList();
    return switch (mischief) {
      case DELAY -> !arrivals.isEmpty() && arrivals.getFirst().millis() >= millis;
      case REORDER -> !firsts.equals(firsts.stream().sorted().toList());
      case DUPLICATE -> firsts.size() < arrivals.size();
      case REPLAY -> firsts.size() < arrivals.size() && arrivals.getLast().millis() >= millis;
    };
  }

  /** Whether each has come. */
  public boolean isWhole() {
    return arrivals.stream().map(Arrival::number).distinct().count() == DATAGRAMS;
  }
}
