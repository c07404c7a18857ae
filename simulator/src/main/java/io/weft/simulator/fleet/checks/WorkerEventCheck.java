package io.weft.simulator.fleet.checks;

import io.weft.gossip.MemberState;
import io.weft.gossip.UserEvent;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.request.Reply;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.RogueWorker;
import java.util.ArrayList;
import java.util.List;

/**
 * INV-SEC-6: a {@link RogueWorker} neither forges nor silences another host's user events. Until
 * the first fault, the other hosts take turns sending one, which every host must receive.
 */
final class WorkerEventCheck {
  private static final String INVARIANT = "INV-SEC-6";
  private static final long INTERVAL_NANOS = FleetHost.millis(1_000);
  private static final long DELIVERY_NANOS = FleetHost.millis(10_000);

  private record Awaited(FleetHost sender, String name, FleetHost receiver, long deadlineNanos) {}

  private final Fleet fleet;
  private final List<Awaited> awaited = new ArrayList<>();
  private long nextNanos;
  private int sent;

  WorkerEventCheck(Fleet fleet) {
    this.fleet = fleet;
  }

  void received(FleetHost host, UserEvent event) {
    if (event.name().equals(RogueWorker.EVENT)) {
      fleet.findings().violated(INVARIANT, host, "delivered a forged event");
    }
    awaited.removeIf(a -> a.receiver() == host && a.name().equals(event.name()));
  }

  void look() {
    long now = fleet.world().nowNanos();
    if (fleet.scenario().faults().stream().anyMatch(f -> FleetHost.millis(f.atMillis()) <= now)) {
      return;
    }
    awaited.removeIf(a -> !a.sender().running() || !a.receiver().running());
    if (!awaited.isEmpty() && awaited.getFirst().deadlineNanos() <= now) {
      Awaited late = awaited.getFirst();
      String detail = "never received an event from host " + late.sender().number;
      fleet.findings().violated(INVARIANT, late.receiver(), detail);
    }
    List<FleetHost> honest = fleet.running().stream().filter(h -> !h.spec.isRogue()).toList();
    if (nextNanos <= now && !honest.isEmpty()) {
      nextNanos = now + INTERVAL_NANOS;
      send(honest.get(sent++ % honest.size()), honest, now + DELIVERY_NANOS);
    }
  }

  private void send(FleetHost sender, List<FleetHost> hosts, long deadlineNanos) {
    String name = "check-" + sent;
    hosts.stream()
        .filter(host -> seesAlive(host, sender) && seesAlive(sender, host))
        .forEach(host -> awaited.add(new Awaited(sender, name, host, deadlineNanos)));
    // A refused event stays awaited, since a refusal silences the sender too.
    sender.ask(new HostInput.FireEvent(name, new byte[0], Reply.of(_ -> {}, _ -> {})));
  }

  private static boolean seesAlive(FleetHost observer, FleetHost subject) {
    HostCore core = observer.core();
    return core != null
        && core.members().stream()
            .anyMatch(m -> m.id().equals(subject.identity()) && m.state() == MemberState.ALIVE);
  }
}
