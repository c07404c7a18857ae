package io.weft.gossip.embed;

import io.weft.gossip.Query;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.core.GossipInput;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * Matches outcomes of events and queries to their futures, and dispatches incoming queries to
 * handlers. Not thread-safe.
 */
final class UserRequests {
  private final Consumer<GossipInput> core;
  private final TreeMap<Long, CompletableFuture<GossipEvent.OfUser>> waiting = new TreeMap<>();
  private final TreeMap<String, Predicate<Query>> handlers = new TreeMap<>();
  private long tickets;

  UserRequests(Consumer<GossipInput> core) {
    this.core = core;
  }

  /** Submits an input with a new ticket, and completes the future with its outcome. */
  void send(LongFunction<GossipInput> input, CompletableFuture<GossipEvent.OfUser> result) {
    long ticket = ++tickets;
    waiting.put(ticket, result);
    core.accept(input.apply(ticket));
  }

  /** Whether a query of this member is open. Events get their outcome within one step. */
  boolean awaitsReplies() {
    return !waiting.isEmpty();
  }

  /** The handler either replies through the core, or returns false if it is overloaded. */
  void handle(String name, Predicate<Query> handler) {
    handlers.put(name, handler);
  }

  void onEvent(GossipEvent.OfUser event) {
    switch (event) {
      case GossipEvent.UserEventSeen e -> {}
      case GossipEvent.Fired f -> complete(f.ticket(), f);
      case GossipEvent.NotFired n -> complete(n.ticket(), n);
      case GossipEvent.QueryEnded q -> complete(q.ticket(), q);
      case GossipEvent.QuerySeen q -> {
        Predicate<Query> handler = handlers.get(q.query().name());
        if (handler == null) {
          core.accept(GossipInput.Answer.of(q.query(), null));
        } else {
          core.accept(GossipInput.Answer.acknowledges(q.query()));
          if (!handler.test(q.query())) {
            core.accept(GossipInput.Answer.of(q.query(), null));
          }
        }
      }
    }
  }

  private void complete(long ticket, GossipEvent.OfUser event) {
    CompletableFuture<GossipEvent.OfUser> result = waiting.remove(ticket);
    if (result != null) {
      result.complete(event);
    }
  }
}
