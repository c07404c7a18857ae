package io.weft.simulator.fleet.checks;

import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.HostKernel;
import io.weft.vxlan.desired.DesiredForwarding;
import io.weft.vxlan.desired.DeviceNames;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * Flows that only a closed tunnel stops. In a sparse mesh their frames wait for it.
 *
 * @param <F> identifies a flow
 */
final class WaitingFrames<F> {
  private static final long HOLD_NANOS = FleetHost.millis(DesiredForwarding.HOLD_MILLIS);

  private record Frames(FleetHost from, FleetHost to, long ports, long sentNanos) {}

  private final Map<F, Frames> waiting = new LinkedHashMap<>();

  /** Sends a frame for each port into a closed tunnel. Returns false if it is open. */
  boolean hold(F flow, FleetHost from, Container to, long ports) {
    if (isOpen(from, to.host)) {
      return false;
    }
    long held = from.kernel().holdsFrames() ? ports : 0;
    waiting.put(flow, new Frames(from, to.host, held, from.monotonicNanos()));
    from.kernel()
        .forwarding()
        .vteps(DeviceNames.vxlan(to.vni), HostKernel.mac(to.port))
        .forEach(from::frameSent);
    return true;
  }

  /** Passes each flow whose tunnel has opened, with the ports of its unexpired frames. */
  void release(ObjLongConsumer<F> arrived) {
    new LinkedHashMap<>(waiting)
        .forEach((flow, frames) -> {
          if (isOpen(frames.from(), frames.to())) {
            waiting.remove(flow);
            long age = frames.from().monotonicNanos() - frames.sentNanos();
            arrived.accept(flow, age < HOLD_NANOS ? frames.ports() : 0);
          }
        });
  }

  private static boolean isOpen(FleetHost from, FleetHost to) {
    return from == to || from.kernel().hasKeyTo(to.kernel());
  }
}
