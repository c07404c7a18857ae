package io.weft.simulator.application;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;

/** A host's wall clock, which starts at the same instant in every run. */
final class VirtualClock extends Clock {

  private final VirtualHardware hardware;
  private final ZoneId zone;

  VirtualClock(VirtualHardware hardware, ZoneId zone) {
    this.hardware = hardware;
    this.zone = zone;
  }

  @Override
  public Instant instant() {
    return hardware.now();
  }

  @Override
  public ZoneId getZone() {
    return zone;
  }

  @Override
  public Clock withZone(ZoneId other) {
    return new VirtualClock(hardware, other);
  }
}
