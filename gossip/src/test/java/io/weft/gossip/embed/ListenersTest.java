package io.weft.gossip.embed;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.EventGap;
import io.weft.gossip.Member;
import io.weft.gossip.UserEvent;
import io.weft.gossip.core.GossipEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Listeners whose threads do not run until their queues have overflowed. */
class ListenersTest {
  private static final int EXCESS = 5_000;

  private final List<Runnable> stuck = new ArrayList<>();
  private final List<EventGap> gaps = new ArrayList<>();
  private final Member peer = member();
  private final Listeners listeners =
      new Listeners(
          new SystemRuntime() {
            @Override
            public void spawn(String name, Runnable task) {
              stuck.add(task);
            }
          });

  private static Member member() {
    MemberLoop loop = MemberLoopTest.started();
    try {
      return loop.call(core -> core.gossip().self());
    } finally {
      loop.close();
    }
  }

  private void resume() {
    while (!stuck.isEmpty()) {
      stuck.removeFirst().run();
    }
  }

  private void fire(int count) {
    for (int i = 0; i < count; i++) {
      UserEvent event = new UserEvent(peer.id(), peer.name(), i, "evict", new byte[0]);
      listeners.deliver(new GossipEvent.UserEventSeen(peer, event, ""));
    }
  }

  @Test
  void everyLostEventIsReportedOnceEvenToAStuckGapListener() {
    List<UserEvent> events = new ArrayList<>();
    List<GossipEvent> all = new ArrayList<>();
    listeners.addForUserEvents(events::add);
    listeners.add(all::add, List.of());
    listeners.addForGaps(gaps::add);
    fire(Listeners.MAX_QUEUED + EXCESS);
    resume();
    assertThat(events.size()).isEqualTo(all.size()).isEqualTo(Listeners.MAX_QUEUED);
    assertThat(gaps).hasSize(2).allMatch(gap -> gap.from().equals(peer.id()));
    assertThat(gaps.stream().mapToLong(EventGap::count).sum()).isEqualTo(EXCESS);
    fire(1);
    resume();
    assertThat(events.size()).isEqualTo(Listeners.MAX_QUEUED + 1);
    assertThat(gaps).hasSize(2);
  }

  @Test
  void stuckListenerStillReachesTheCurrentState() {
    List<GossipEvent> all = new ArrayList<>();
    listeners.add(all::add, List.of());
    listeners.addForGaps(gaps::add);
    fire(Listeners.MAX_QUEUED);
    GossipEvent failed = new GossipEvent.MemberFailed(peer, "");
    GossipEvent rejoined = new GossipEvent.MemberRejoined(peer, "");
    GossipEvent last = new GossipEvent.RecordChanged(peer, "key", new byte[] {2}, "");
    listeners.deliver(new GossipEvent.RecordChanged(peer, "key", new byte[] {1}, ""));
    List.of(failed, rejoined, last).forEach(listeners::deliver);
    resume();
    assertThat(all.subList(Listeners.MAX_QUEUED, all.size()))
        .containsExactly(failed, rejoined, last);
    assertThat(gaps).isEmpty();
    assertThat(listeners.lost()).isOne();
  }
}
