package io.weft.simulator.application;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Ends the run if the simulation's own thread waits to enter a monitor that a suspended thread
 * holds. No hook sees that wait, and it never ends, so a second real thread polls for it. Real time
 * decides only how soon the failure is reported.
 */
final class VirtualThreadRescue {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Thread carrier;
  private final Runnable rescue;
  private final Thread poller;
  private boolean closed;

  /** {@code rescue} runs on the polling thread whenever the carrier waits for any monitor. */
  VirtualThreadRescue(Thread carrier, Runnable rescue) {
    this.carrier = carrier;
    this.rescue = rescue;
    poller = Thread.ofPlatform().name("weft-deadlock-detector").daemon().unstarted(this::poll);
  }

  void start() {
    poller.start();
  }

  private void poll() {
    while (check()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private synchronized boolean check() {
    if (!closed && carrier.getState() == Thread.State.BLOCKED) {
      rescue.run();
    }
    return !closed;
  }

  /** Waits for a rescue that is in progress. */
  synchronized void close() {
    closed = true;
    LockSupport.unpark(poller);
  }
}
