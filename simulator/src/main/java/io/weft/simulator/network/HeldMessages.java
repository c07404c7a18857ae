package io.weft.simulator.network;

import io.weft.simulator.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Keeps the messages of held paths in the network, and delivers them in order on release. */
public final class HeldMessages {
  private record Message(int from, int to, Runnable arrival) {}

  private final World world;
  private final int[][] holds;
  private final List<Message> waiting = new ArrayList<>();

  HeldMessages(World world, int hosts) {
    this.world = world;
    this.holds = new int[hosts][hosts];
  }

  /** Adds or removes one hold of a directed path. */
  public void hold(int from, int to, boolean on) {
    holds[from][to] += on ? 1 : -1;
    Predicate<Message> released = message -> !holds(message.from, message.to);
    waiting.stream().filter(released).forEach(message -> world.after(0, message.arrival::run));
    waiting.removeIf(released);
  }

  boolean holds(int from, int to) {
    return holds[from][to] > 0;
  }

  void add(int from, int to, Runnable arrival) {
    waiting.add(new Message(from, to, arrival));
  }
}
