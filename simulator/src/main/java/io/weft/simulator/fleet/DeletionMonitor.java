package io.weft.simulator.fleet;

import io.weft.gossip.Member;
import io.weft.overlay.agent.HostCore;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * INV-SYN-2: an endpoint that is gone, and that a host has stopped showing, is never shown there
 * again. One whose owner was only away comes back whole: its owner's disk still has it.
 *
 * <p>Of an owner that has just started again others may stop showing something for another reason:
 * what is left of its last life is given up after a time, and what it has written since comes in
 * order, put before deleted. So it counts only where a host has heard all that the owner wrote.
 */
final class DeletionMonitor {
  /** Each look reads all that every host knows: one in so many is enough. */
  private static final int EVERY = 4;

  /** After so long all of an owner's new life has come, or is told from the beginning. */
  private static final long SETTLED_NANOS = 50_000_000_000L;

  /** How long a host has been in its present life. */
  private record Life(long number, long sinceNanos) {}

  /** A host's life, and what it has shown in it. */
  private record Memory(long life, Shown shown) {}

  private final Fleet fleet;
  private final Map<Integer, Memory> memories = new TreeMap<>();
  private final Map<Integer, Life> lives = new TreeMap<>();
  private int looks;

  DeletionMonitor(Fleet fleet) {
    this.fleet = fleet;
  }

  void look() {
    if (looks++ % EVERY != 0) {
      return;
    }
    Set<String> there = new LinkedHashSet<>();
    for (FleetHost host : fleet.hosts()) {
      host.disk().local.endpoints().forEach(endpoint -> there.add(endpoint.record().id()));
      Life life = lives.get(host.number);
      if (life == null || life.number() != host.life()) {
        lives.put(host.number, new Life(host.life(), fleet.world().nowNanos()));
      }
    }
    for (FleetHost host : fleet.hosts()) {
      HostCore core = host.core();
      if (core != null && host.running() && fleet.audits(host)) {
        look(host, core, there);
      }
    }
  }

  private boolean isSettled(NodeId owner) {
    FleetHost host = fleet.byId(owner);
    Life life = host == null ? null : lives.get(host.number);
    return life != null && fleet.world().nowNanos() - life.sinceNanos() > SETTLED_NANOS;
  }

  /** Whether who holds this of a member has all that it wrote. */
  private boolean hasAll(Member held) {
    FleetHost owner = fleet.byId(held.id());
    HostCore core = owner == null ? null : owner.core();
    return core != null && held.version() >= core.self().version();
  }

  private Shown shownBy(FleetHost host) {
    Memory memory = memories.get(host.number);
    if (memory == null || memory.life() != host.life()) {
      memory = new Memory(host.life(), new Shown());
      memories.put(host.number, memory);
    }
    return memory.shown();
  }

  private void look(FleetHost host, HostCore core, Set<String> there) {
    Map<String, NodeId> now = new LinkedHashMap<>();
    core.liveEndpoints()
        .byHost()
        .forEach((owner, byId) -> byId.keySet().forEach(id -> now.put(id, owner)));
    Predicate<NodeId> heard =
        owner ->
            core.members().stream().anyMatch(m -> m.id().equals(owner) && m.present() && hasAll(m));
    shownBy(host)
        .look(now, there, owner -> isSettled(owner) && heard.test(owner))
        .ifPresent(
            id ->
                fleet
                    .findings()
                    .violated("INV-SYN-2", host, "shows deleted endpoint " + id + " again"));
  }
}
