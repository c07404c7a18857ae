package io.weft.hostnet.bandwidth;

import io.weft.linux.tc.TrafficControl.Hook;
import io.weft.linux.tc.TrafficControl.Slot;
import io.weft.vxlan.desired.Bandwidth;

/** A direction as the container sees it, which is the opposite at the host's end of a veth pair. */
enum Direction {
  // The priorities differ because u32 lists both hooks' filters of one priority together.
  INGRESS(Hook.EGRESS, 7940),
  EGRESS(Hook.INGRESS, 7941);

  private final Hook hook;
  private final int priority;

  Direction(Hook hook, int priority) {
    this.hook = hook;
    this.priority = priority;
  }

  Slot slot(int device) {
    return new Slot(device, hook, priority);
  }

  long bitsPerSecond(Bandwidth limits) {
    return this == INGRESS ? limits.ingressBitsPerSecond() : limits.egressBitsPerSecond();
  }
}
