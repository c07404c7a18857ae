package io.weft.overlay.agent;

import io.weft.gossip.Member;
import io.weft.gossip.core.GossipEvent;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Tells the operator of the members' comings and goings, in the words of the event stream. */
final class MemberEvents {
  private MemberEvents() {}

  static void tell(HostContext context, GossipEvent event) {
    String type =
        switch (event) {
          case GossipEvent.MemberJoined e -> "member-joined";
          case GossipEvent.MemberSuspected e -> "member-suspect";
          case GossipEvent.MemberRefuted e -> "member-alive";
          case GossipEvent.MemberFailed e -> "member-failed";
          case GossipEvent.MemberRejoined e -> "member-rejoined";
          case GossipEvent.MemberLeft e -> "member-left";
          case GossipEvent.MemberForgotten e -> "member-forgotten";
          case GossipEvent.MemberUpdated e -> "member-updated";
          case GossipEvent.MemberRenewed e -> "";
          case GossipEvent.RecordChanged e -> "";
          case GossipEvent.LeaveComplete e -> "";
          case GossipEvent.OfUser e -> "";
        };
    if (!type.isEmpty()) {
      context.event(type, event.member().name(), event.cause());
    }
  }

  /** One that has come, or changed, may have a name that another has who is there. */
  static void tellOfNamesakes(
      HostContext context, GossipEvent event, Supplier<List<Member>> members) {
    if (!(event instanceof GossipEvent.MemberJoined
        || event instanceof GossipEvent.MemberRejoined
        || event instanceof GossipEvent.MemberUpdated)) {
      return;
    }
    String name = event.member().name();
    List<Member> there =
        Namesakes.of(name, members.get()).stream().filter(Member::present).toList();
    // At one address it is one host that was set up anew, whose former self is not missed yet.
    if (there.stream().map(Member::address).distinct().count() > 1) {
      context.event(
          "member-name-conflict",
          name,
          "%s have this name, and it means the first; let the others leave and join under names of their own"
              .formatted(
                  there.stream()
                      .map(m -> m.id().shortForm() + " at " + m.address())
                      .collect(Collectors.joining(" and "))));
    }
  }
}
