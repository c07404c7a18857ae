package io.weft.simulator.junit;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.embed.Membership;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A listener that blocks while its queue overflows, in virtual time. */
class SlowListenerTest {
  private static final int EVENTS = 67_000;

  @Test
  @Tag("ci")
  void everyAcceptedEventIsDeliveredOrReported(@TempDir Path reports) {
    Simulation.members(2).seeds(1).reports(reports).run(SlowListenerTest::overflow);
  }

  private static void overflow(MemberCluster cluster) {
    Deployment<Membership> members = cluster.deploy(host -> host.membership().start());
    cluster.advance(ofSeconds(5));
    CompletableFuture<Boolean> database = new CompletableFuture<>();
    AtomicLong received = new AtomicLong();
    AtomicLong reported = new AtomicLong();
    members.on(2).listenGaps(gap -> reported.addAndGet(gap.count()));
    members
        .on(2)
        .listenEvents(_ -> {
          database.join();
          received.incrementAndGet();
        });
    for (int accepted = 0; accepted < EVENTS; ) {
      try {
        members.on(1).event("evict", new byte[8]);
        accepted++;
      } catch (IllegalStateException tooFast) {
        cluster.advance(ofMillis(200));
      }
    }
    cluster.advance(ofSeconds(5));
    database.complete(true);
    cluster.advance(ofSeconds(5));
    assertThat(reported).hasPositiveValue();
    assertThat(received.get() + reported.get()).isEqualTo(EVENTS);
  }
}
