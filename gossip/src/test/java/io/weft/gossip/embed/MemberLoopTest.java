package io.weft.gossip.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.core.GossipCore;
import io.weft.gossip.link.LinkCore;
import io.weft.gossip.testing.CheapSigner;
import io.weft.gossip.testing.MemoryNetwork;
import io.weft.gossip.transport.DatagramBacklog;
import io.weft.gossip.transport.Transport;
import io.weft.security.identity.NodeId;
import io.weft.security.keyring.GossipKeyring;
import io.weft.security.secret.ClusterSecret;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What was begun ends, whatever becomes of the loop. */
class MemberLoopTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final NodeId SELF = new NodeId("01".repeat(NodeId.BYTES));

  private final MemberLoop loop = started();

  static MemberLoop started() {
    PeerAddress here = PeerAddress.parse("10.0.0.1:7940");
    Transport transport = new MemoryNetwork(new Random(1)).transport(here, SELF);
    GossipConfig config = GossipConfig.defaults();
    ClusterSecret secret = ClusterSecret.generate("test");
    MemberCore core =
        new MemberCore(
            config,
            new GossipCore(
                config,
                SELF,
                "self",
                here,
                new TreeMap<>(),
                1,
                new CheapSigner(SELF),
                new Random(2)),
            new LinkCore(config, SELF, new Random(3)),
            new GossipKeyring("test", SELF, 1, secret.gossipKeys()),
            transport,
            new SystemRuntime(),
            event -> {});
    MemberLoop made = new MemberLoop("test", core, transport, new SystemRuntime());
    made.start();
    return made;
  }

  @AfterEach
  void close() {
    loop.close();
  }

  private CompletableFuture<String> begun() {
    return loop.submit(answer -> (core, now) -> {});
  }

  @Test
  void loopFailureFailsPendingAndLaterCalls() {
    CompletableFuture<String> before = begun();
    loop.put((core, now) -> {
      throw new IllegalStateException("a defect");
    });
    String why = "this membership has failed: java.lang.IllegalStateException: a defect";
    assertThat(before).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining(why);
    assertThat(begun()).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining(why);
    assertThatThrownBy(loop::checkOpen).hasMessage(why);
  }

  @Test
  void closingTheLoopFailsPendingAndLaterCalls() {
    CompletableFuture<String> before = begun();
    loop.close();
    for (CompletableFuture<String> each : List.of(before, begun())) {
      assertThat(each)
          .failsWithin(TIMEOUT)
          .withThrowableThat()
          .withMessageContaining("this membership is closed: start another");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, Transport.MAX_DATAGRAM_BYTES})
  void floodIsBoundedInBytesAndEveryDatagramIsCounted(int bytes) { // INV-SEC-4
    int flood = 50_000;
    int fitting = DatagramBacklog.MAX_BYTES / Math.max(bytes, DatagramBacklog.LEAST_BYTES);
    PeerAddress stranger = PeerAddress.parse("10.0.0.66:7940");
    byte[] noise = new byte[bytes];
    for (long round = 1; round <= 2; round++) {
      Semaphore busy = new Semaphore(0);
      loop.put((core, now) -> busy.acquireUninterruptibly());
      for (int i = 0; i < flood; i++) {
        loop.datagram(stranger, noise);
      }
      busy.release();
      assertThat(loop.droppedDatagrams()).isEqualTo(round * (flood - fitting));
      assertThat(loop.call(MemberCore::dropped).values()).containsExactly(round * fitting);
    }
    assertThat(loop.call(core -> core.gossip().members()).size()).isOne();
  }
}
