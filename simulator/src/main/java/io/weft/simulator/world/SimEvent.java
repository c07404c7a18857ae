package io.weft.simulator.world;

/** An action at one instant of virtual time. */
@FunctionalInterface
public interface SimEvent {
  /** May schedule further events, now or later. */
  void run();
}
