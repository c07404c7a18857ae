package io.weft.gossip.core;

import com.google.protobuf.ByteString;
import io.weft.gossip.GossipConfig;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.Query;
import io.weft.gossip.UserEvent;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.MemberItem;
import io.weft.gossip.wire.UserItem;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles user events and queries. {@link Broadcasts} disseminates them, {@link PendingQueries}
 * collects responses, and {@link EventSync} and {@link CatchUp} recover missed ones.
 */
final class UserTraffic {
  /** Message overhead around a response. */
  private static final int RESPONSE_FRAME_BYTES = 128;

  /** The default timeout is this times ceil(log10(members + 1)) gossip intervals. */
  private static final int TIMEOUT_INTERVALS = 16;

  private final GossipConfig config;
  private final Members members;
  private final Outbox outbox;
  private final Broadcasts broadcasts;
  private final EventSync events;
  private final EventHints hints;
  private final PendingQueries queries;

  UserTraffic(
      GossipConfig config,
      Members members,
      Outbox outbox,
      Broadcasts broadcasts,
      EventSync events,
      EventHints hints,
      Schedule schedule) {
    this.config = config;
    this.members = members;
    this.outbox = outbox;
    this.broadcasts = broadcasts;
    this.events = events;
    this.hints = hints;
    this.queries = new PendingQueries(schedule);
  }

  void fire(Step step, GossipInput.FireEvent event) {
    MemberItem self = members.self();
    String why = sizeRejection(UserItem.bytes(event.name(), event.payload().length, null));
    if (why.isEmpty()) {
      why = events.rejection(step);
    }
    if (!why.isEmpty()) {
      step.out().emit(new GossipEvent.NotFired(members.selfView(), event.ticket(), why));
      return;
    }
    UserItem item =
        broadcasts.full(self.id(), /* queries= */ false)
            ? broadcasts.withoutGossip(self.id(), self.generation(), event.name(), event.payload())
            : broadcast(event.name(), event.payload(), null);
    events.publish(step, item);
    step.out()
        .emit(
            new GossipEvent.Fired(
                members.selfView(), event.ticket(), item.ltime(), "sent by this member"));
    deliver(step, members.selfView(), item, "sent by this member");
  }

  void query(Step step, GossipInput.Ask ask) {
    long timeout = ask.timeoutMillis() == 0 ? defaultTimeoutMillis() : ask.timeoutMillis();
    UserItem.Asking asking = asking(timeout, ask);
    String why = sizeRejection(UserItem.bytes(ask.name(), ask.payload().length, asking));
    if (why.isEmpty() && broadcasts.full(members.self().id(), /* queries= */ true)) {
      why =
          "this member already has "
              + Broadcasts.MAX_UNSENT
              + " queries queued; try again in a second";
    }
    if (why.isEmpty() && queries.full()) {
      why =
          "this member already has "
              + PendingQueries.MAX_OPEN
              + " open queries; wait for one to finish";
    }
    if (!why.isEmpty()) {
      step.out().emit(new GossipEvent.NotFired(members.selfView(), ask.ticket(), why));
      return;
    }
    UserItem item = broadcast(ask.name(), ask.payload(), asking);
    queries.start(step, item, ask.ticket(), timeout, targets(asking));
    deliver(step, members.selfView(), item, "sent by this member");
  }

  private static UserItem.Asking asking(long timeoutMillis, GossipInput.Ask ask) {
    List<Long> prefixes = ask.whom().nodes().stream().map(Body.Ping::mark).toList();
    return new UserItem.Asking(timeoutMillis, prefixes, ask.whom().labels());
  }

  private long defaultTimeoutMillis() {
    int scale = (int) Math.ceil(Math.log10(members.clusterSize() + 1.0));
    return Math.min(
        GossipInput.MAX_QUERY_MILLIS, config.gossipIntervalMillis() * TIMEOUT_INTERVALS * scale);
  }

  private List<Member> targets(UserItem.Asking asking) {
    List<Member> all = new ArrayList<>();
    all.add(members.selfView());
    members.index().present().forEach(e -> all.add(members.view(e)));
    if (!asking.nodes().isEmpty()) { // a named target that has failed is reported as missing
      members.index().gone().stream()
          .filter(e -> e.item.state() != MemberState.LEFT)
          .forEach(e -> all.add(members.view(e)));
    }
    return all.stream()
        .filter(m -> asking.meets(m.id(), m.labels()))
        .sorted(Comparator.comparing(Member::id))
        .toList();
  }

  /** Returns an empty string if the item can be sent. */
  private String sizeRejection(int bytes) {
    int limit = Math.min(UserItem.MAX_BYTES, config.datagramBudgetBytes() - Broadcasts.FRAME_BYTES);
    if (bytes > limit) {
      return "the message has "
          + bytes
          + " bytes; datagrams of "
          + config.datagramBudgetBytes()
          + " bytes allow at most "
          + limit;
    }
    return "";
  }

  private UserItem broadcast(String name, byte[] payload, UserItem.@Nullable Asking asking) {
    boolean alone = members.index().presentCount() == 0;
    return broadcasts.fire(
        members.self().id(), members.self().generation(), name, payload, asking, alone);
  }

  /** Processes received items in Lamport order. */
  void receive(Step step, NodeId sender, List<UserItem> items) {
    List<UserItem> ordered = new ArrayList<>(items);
    ordered.sort(Comparator.comparingLong(UserItem::ltime));
    for (UserItem item : ordered) {
      if (!RestrictedClaims.believes(step, sender, item.owner())) {
        hint(sender, item);
        continue;
      }
      MemberEntry owner = members.get(item.owner());
      // Unknown owner or generation: do not mark it as seen, so a retransmission is accepted.
      if (owner == null
          || !broadcasts.acceptsGeneration(
              item.generation(), owner.item.generation(), Body.Ping.mark(owner.id()))) {
        continue;
      }
      if (step.out().isRestricted(owner.id())) {
        broadcasts.shareAmongOwners();
      }
      if (broadcasts.receive(item) == Broadcasts.Verdict.NEW
          && (item.asking() != null || events.admitGossiped(step, item))) {
        deliver(step, members.view(owner), item, "reported by " + sender.shortForm());
      }
    }
  }

  /** An event needs no hint, because its sender offers it to every member. */
  private void hint(NodeId sender, UserItem item) {
    if (item.asking() != null) {
      long owner = Body.Ping.mark(item.owner());
      var held = new Body.Holdings.Held(owner, item.generation(), List.of(item.number()));
      broadcasts.missing(List.of(held)).forEach(missing -> hints.add(sender, missing));
    }
  }

  private void deliver(Step step, Member from, UserItem item, String cause) {
    UserItem.Asking asking = item.asking();
    byte[] payload = item.payload().toByteArray();
    if (asking == null) {
      UserEvent event = new UserEvent(from.id(), from.name(), item.ltime(), item.name(), payload);
      step.out().emit(new GossipEvent.UserEventSeen(from, event, cause));
    } else if (asking.meets(members.self().id(), members.selfView().labels())) {
      Query query =
          new Query(
              from.id(),
              from.name(),
              item.generation(),
              item.number(),
              item.ltime(),
              item.name(),
              payload,
              asking.timeoutMillis());
      step.out().emit(new GossipEvent.QuerySeen(from, query, cause));
    }
  }

  /** Sends this member's reply to a query. */
  void respond(Step step, GossipInput.Answer answer) {
    Query query = answer.query();
    byte[] bytes = answer.answer();
    MemberEntry origin = members.get(query.from());
    if (query.from().equals(members.self().id())) {
      queries.onReply(step, members.selfView(), reply(query, answer.kind(), bytes));
    } else if (origin != null) {
      boolean fits =
          bytes == null || bytes.length <= outbox.budgetBytes(origin.id()) - RESPONSE_FRAME_BYTES;
      Body.Reply reply =
          fits ? reply(query, answer.kind(), bytes) : reply(query, Body.Reply.Kind.NO_ANSWER, null);
      outbox.sendAlone(step, origin, reply);
    }
  }

  private static Body.Reply reply(Query query, Body.Reply.Kind kind, byte @Nullable [] answer) {
    return new Body.Reply(
        query.generation(),
        query.number(),
        kind,
        answer == null ? ByteString.EMPTY : ByteString.copyFrom(answer));
  }

  void onReply(Step step, NodeId sender, Body.Reply reply) {
    MemberEntry from = members.get(sender);
    if (from != null) {
      queries.onReply(step, members.view(from), reply);
    }
  }

  void runDue(Step step) {
    queries.runDue(step, members.selfView());
  }
}
