package io.weft.node.events;

import io.weft.gossip.UserEvent;
import io.weft.node.api.view.EventView;
import io.weft.node.http.EventSource;
import io.weft.overlay.agent.control.HostEvent;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** A bounded, indexed log of recent events, with subscribers. Thread-safe. */
public final class EventLog implements EventSource {
  static final int MAX_KEPT = 4096;

  /** The limit on retained user events, so that they cannot evict all others. */
  static final int MAX_OF_USERS = 1024;

  private final Deque<EventView> kept = new ArrayDeque<>();
  private final Set<Consumer<EventView>> subscribers = new LinkedHashSet<>();
  private long nextIndex = 1;
  private final Map<String, Long> counts = new HashMap<>();
  private int users;

  public synchronized void add(HostEvent event) {
    UserEvent fired = event.userEvent();
    counts.merge(event.type(), 1L, Long::sum);
    EventView view =
        new EventView(
            nextIndex++,
            Instant.now().toString(),
            event.type(),
            event.subject(),
            event.cause(),
            fired == null ? null : UserViews.view(fired));
    kept.addLast(view);
    if (fired != null && ++users > MAX_OF_USERS) {
      evictOldestUserEvent();
    }
    if (kept.size() > MAX_KEPT && kept.removeFirst().user() != null) {
      users--;
    }
    subscribers.forEach(follower -> follower.accept(view));
  }

  /** Counts events of a type, including evicted ones. */
  public synchronized long count(String type) {
    return counts.getOrDefault(type, 0L);
  }

  private void evictOldestUserEvent() {
    Iterator<EventView> all = kept.iterator();
    while (all.hasNext()) {
      if (all.next().user() != null) {
        all.remove();
        users--;
        return;
      }
    }
  }

  @Override
  public synchronized List<EventView> from(long index) {
    List<EventView> found = new ArrayList<>();
    for (EventView event : kept) {
      if (event.index() >= index) {
        found.add(event);
      }
    }
    return found;
  }

  @Override
  public synchronized Subscription follow(long fromIndex, Consumer<EventView> listener) {
    from(fromIndex).forEach(listener);
    subscribers.add(listener);
    return () -> {
      synchronized (this) {
        subscribers.remove(listener);
      }
    };
  }
}
