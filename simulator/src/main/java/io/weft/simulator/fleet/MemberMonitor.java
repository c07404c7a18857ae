package io.weft.simulator.fleet;

import static io.weft.gossip.wire.MemberItem.merge;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.wire.MemberItem;
import io.weft.overlay.agent.HostCore;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Whether what hosts hold of each other is what its owner said, and never goes back. */
final class MemberMonitor {
  private record Belief(int observer, long life, NodeId subject) {}

  private final Fleet fleet;

  /** (observer, its life, subject) to what it held when it was last looked at. */
  private final Map<Belief, Member> beliefs = new LinkedHashMap<>();

  /** By id, what its owner was last seen to be; also of ids that are no more. */
  private final SortedMap<NodeId, Member> owners = new TreeMap<>();

  MemberMonitor(Fleet fleet) {
    this.fleet = fleet;
  }

  /** Sees what each owner says of itself now. */
  void look() {
    for (FleetHost host : fleet.hosts()) {
      HostCore core = host.core();
      if (core != null && host.running()) {
        owners.put(host.identity(), core.self());
      }
    }
  }

  void check(FleetHost host, Member member) {
    if (Intruder.is(member)) {
      fleet.findings().violated("INV-SEC-4", host, "accepted an unauthenticated node as a member");
    }
    Member owner = owners.get(member.id());
    if (owner == null) {
      return; // it has been up for a moment only
    }
    // INV-MEM-3: nobody holds more of an owner than it ever said.
    boolean ahead =
        member.generation() > owner.generation()
            || (member.generation() == owner.generation()
                && member.incarnation() > owner.incarnation());
    FleetHost subject = ahead ? fleet.byId(member.id()) : null;
    if (subject != null && subject.running() && newest(subject, member)) {
      fleet
          .findings()
          .violated(
              "INV-MEM-3",
              host,
              "holds incarnation %d of %s, generation %d, whose owner is at %d, generation %d"
                  .formatted(
                      member.incarnation(),
                      member.name(),
                      member.generation(),
                      owner.incarnation(),
                      owner.generation()));
    }
    Member before = beliefs.put(new Belief(host.number, host.life(), member.id()), member);
    if (before != null) {
      checkVersions(host, before, member);
      checkMerge(host, item(before), item(member), item(owner));
    }
  }

  /** INV-SYN-1: what is seen of an owner never goes back. */
  private void checkVersions(FleetHost host, Member before, Member now) {
    boolean back =
        now.generation() < before.generation()
            || (now.generation() == before.generation() && now.version() < before.version());
    if (back && now.state() != MemberState.LEFT) {
      fleet
          .findings()
          .violated(
              "INV-SYN-1",
              host,
              "%s went back from generation %d, version %d to %d, %d"
                  .formatted(
                      now.name(),
                      before.generation(),
                      before.version(),
                      now.generation(),
                      now.version()));
    }
  }

  /**
   * INV-MEM-4: a host would hold the same had it heard the two words in the other order, or one of
   * them twice; and with the owner's own word it does not matter which two are merged first.
   */
  private void checkMerge(FleetHost host, MemberItem before, MemberItem now, MemberItem own) {
    boolean lawful =
        merge(before, now).equals(now)
            && merge(now, before).equals(now)
            && merge(before, merge(now, own)).equals(merge(now, own));
    if (!lawful) {
      fleet
          .findings()
          .violated(
              "INV-MEM-4",
              host,
              "holds %s after %s, which depends on their order".formatted(now, before));
    }
  }

  private static MemberItem item(Member m) {
    return new MemberItem(
        m.id(), m.name(), m.address(), m.state(), m.incarnation(), m.generation(), null);
  }

  /** Whether the subject's own word, as it is now, is also behind what the other holds of it. */
  private static boolean newest(FleetHost subject, Member held) {
    HostCore core = subject.core();
    if (core == null) {
      return false;
    }
    Member own = core.self();
    return held.generation() > own.generation()
        || (held.generation() == own.generation() && held.incarnation() > own.incarnation());
  }
}
