package io.weft.simulator.network;

import java.util.ArrayList;
import java.util.List;

/** The active path faults. They are added and removed independently, and accumulate. */
public final class PathFaults {
  private final int[][] udp;
  private final int[][] tcp;
  private final List<List<Double>> loss = new ArrayList<>();
  private final List<List<Double>> duplicate = new ArrayList<>();
  private final List<List<Double>> reorder = new ArrayList<>();
  private final long[] delayNanos;

  /** When each host's last loss fault ends; 0 if that is unknown. */
  private final long[] lossEndNanos;

  PathFaults(int hosts) {
    udp = new int[hosts][hosts];
    tcp = new int[hosts][hosts];
    delayNanos = new long[hosts];
    lossEndNanos = new long[hosts];
    for (int i = 0; i < hosts; i++) {
      loss.add(new ArrayList<>());
      duplicate.add(new ArrayList<>());
      reorder.add(new ArrayList<>());
    }
  }

  /** The protocols that are dropped on a blocked path. */
  public enum Scope {
    UDP,
    TCP,
    BOTH
  }

  /** Adds or removes one block of a directed path. */
  public void block(int from, int to, Scope scope, boolean on) {
    int step = on ? 1 : -1;
    switch (scope) {
      case UDP -> udp[from][to] += step;
      case TCP -> tcp[from][to] += step;
      case BOTH -> {
        udp[from][to] += step;
        tcp[from][to] += step;
      }
    }
  }

  boolean udpPasses(int from, int to) {
    return udp[from][to] == 0;
  }

  /** TCP needs both directions. */
  boolean tcpPasses(int one, int other) {
    return tcp[one][other] == 0 && tcp[other][one] == 0;
  }

  /** Adds or removes a loss rate for a host's datagrams, in both directions. */
  public void loss(int host, double rate, boolean on) {
    change(loss.get(host), rate, on);
  }

  /** Announces the end of a loss fault, so that TCP's later retransmissions are spared. */
  public void lossEndsAt(int host, long nanos) {
    lossEndNanos[host] = Math.max(lossEndNanos[host], nanos);
  }

  public void duplicate(int host, double rate, boolean on) {
    change(duplicate.get(host), rate, on);
  }

  public void reorder(int host, double rate, boolean on) {
    change(reorder.get(host), rate, on);
  }

  /** Adds latency in both directions; a negative value removes it. */
  public void delay(int host, long nanos) {
    delayNanos[host] += nanos;
  }

  private static void change(List<Double> rates, double rate, boolean on) {
    if (on) {
      rates.add(rate);
    } else {
      rates.remove((Object) rate);
    }
  }

  double loss(double base, int from, int to) {
    return together(base, loss.get(from), loss.get(to));
  }

  /** The expected loss at a later time. */
  double lossAt(long nanos, double base, int from, int to) {
    return together(base, lossRatesAt(nanos, from), lossRatesAt(nanos, to));
  }

  private List<Double> lossRatesAt(long nanos, int host) {
    return lossEndNanos[host] != 0 && nanos > lossEndNanos[host] ? List.of() : loss.get(host);
  }

  double duplicate(double base, int from, int to) {
    return together(base, duplicate.get(from), duplicate.get(to));
  }

  double reorder(double base, int from, int to) {
    return together(base, reorder.get(from), reorder.get(to));
  }

  long delayNanos(int from, int to) {
    return delayNanos[from] + delayNanos[to];
  }

  private static double together(double base, List<Double> one, List<Double> other) {
    double passes = 1 - base;
    for (double rate : one) {
      passes *= 1 - rate;
    }
    for (double rate : other) {
      passes *= 1 - rate;
    }
    return 1 - passes;
  }
}
