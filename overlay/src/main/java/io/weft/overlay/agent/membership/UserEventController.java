package io.weft.overlay.agent.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weft.gossip.Query;
import io.weft.gossip.QueryResult;
import io.weft.gossip.UserEvent;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.core.GossipInput;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Handles labels, user events and queries. */
public final class UserEventController implements Controller {
  /** The built-in query; every agent responds with its name and version. */
  static final String PING = "ping";

  private final HostContext context;
  private final Supplier<SortedMap<String, String>> ownLabels;
  private final TreeMap<Long, Reply<Long>> firing = new TreeMap<>();
  private final TreeMap<Long, Reply<QueryResult>> asking = new TreeMap<>();
  private long tickets;

  public UserEventController(HostContext context, Supplier<SortedMap<String, String>> ownLabels) {
    this.context = context;
    this.ownLabels = ownLabels;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(HostInput.FireEvent.class, this::fire);
    bus.on(HostInput.Ask.class, this::ask);
    bus.on(HostInput.ChangeLabels.class, c -> changeLabels(c, ownLabels.get()));
    bus.on(
        Signal.FromGossip.class,
        s -> {
          if (s.event() instanceof GossipEvent.OfUser event) {
            handle(event);
          }
        });
  }

  void fire(HostInput.FireEvent event) {
    send(firing, event.reply(), t -> new GossipInput.FireEvent(t, event.name(), event.payload()));
  }

  void ask(HostInput.Ask ask) {
    send(
        asking,
        ask.reply(),
        t -> new GossipInput.Ask(t, ask.name(), ask.payload(), ask.whom(), ask.timeoutMillis()));
  }

  void changeLabels(HostInput.ChangeLabels change, SortedMap<String, String> before) {
    TreeMap<String, String> labels = new TreeMap<>(before);
    change.delete().forEach(labels::remove);
    labels.putAll(change.set());
    String fault = validate(labels);
    if (fault != null) {
      change.reply().refused(new Refusal(Refusal.Kind.INVALID, fault));
      return;
    }
    if (!labels.equals(before)) {
      context.gossip(new GossipInput.SetLabels(labels));
    }
    change.reply().done(labels);
  }

  private static @Nullable String validate(SortedMap<String, String> labels) {
    if (labels.size() > RecordLimits.MAX_HOST_LABELS) {
      return "this host would have %d labels, but the limit is %d: delete some"
          .formatted(labels.size(), RecordLimits.MAX_HOST_LABELS);
    }
    for (Map.Entry<String, String> label : labels.entrySet()) {
      String key = label.getKey();
      int bytes = (key + "=" + label.getValue()).getBytes(UTF_8).length;
      if (key.isEmpty() || key.contains("=") || bytes > RecordLimits.MAX_HOST_LABEL_BYTES) {
        return "invalid label '%.40s': use KEY=VALUE with a non-empty key, at most %d bytes"
            .formatted(key, RecordLimits.MAX_HOST_LABEL_BYTES);
      }
    }
    return null;
  }

  private <T> void send(
      Map<Long, Reply<T>> waiting, Reply<T> reply, LongFunction<GossipInput> input) {
    long ticket = ++tickets;
    GossipInput made;
    try {
      made = input.apply(ticket);
    } catch (IllegalArgumentException e) {
      reply.refused(new Refusal(Refusal.Kind.INVALID, String.valueOf(e.getMessage())));
      return;
    }
    waiting.put(ticket, reply);
    context.gossip(made);
  }

  void handle(GossipEvent.OfUser event) {
    switch (event) {
      case GossipEvent.UserEventSeen e -> seen(e.event(), e.cause());
      case GossipEvent.QuerySeen q -> answer(q.query());
      case GossipEvent.Fired f -> {
        Reply<Long> reply = firing.remove(f.ticket());
        if (reply != null) {
          reply.done(f.ltime());
        }
      }
      case GossipEvent.QueryEnded q -> {
        Reply<QueryResult> reply = asking.remove(q.ticket());
        if (reply != null) {
          reply.done(q.result());
        }
      }
      case GossipEvent.NotFired n -> {
        Refusal refusal = new Refusal(Refusal.Kind.REFUSED, n.cause());
        Reply<Long> fired = firing.remove(n.ticket());
        Reply<QueryResult> asked = asking.remove(n.ticket());
        if (fired != null) {
          fired.refused(refusal);
        }
        if (asked != null) {
          asked.refused(refusal);
        }
      }
    }
  }

  private void seen(UserEvent event, String cause) {
    context.out().emit(new HostEvent("user-event", event.name(), cause, event));
  }

  private void answer(Query query) {
    byte[] answer =
        query.name().equals(PING)
            ? (context.options.identity().name() + " " + context.options.version()).getBytes(UTF_8)
            : null;
    context.gossip(GossipInput.Answer.of(query, answer));
  }
}
