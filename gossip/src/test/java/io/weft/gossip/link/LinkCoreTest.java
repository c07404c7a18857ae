package io.weft.gossip.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.PeerAddress;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LinkCoreTest {
  private static final long SECOND = 1_000_000_000L;
  private static final PeerAddress THERE = PeerAddress.parse("10.0.0.2:7940");

  private final GossipConfig config = GossipConfig.defaults();
  private final List<String> out = new ArrayList<>();
  private final LinkEffects effects =
      new LinkEffects() {
        @Override
        public void dial(long linkId, PeerAddress to, @Nullable NodeId expected) {
          out.add("dial " + linkId + " " + to);
        }

        @Override
        public void close(long linkId) {
          out.add("close " + linkId);
        }

        @Override
        public void linkUp(NodeId peer, long linkId) {
          out.add("up " + linkId);
        }

        @Override
        public void linkDown(NodeId peer, String cause) {
          out.add("down " + cause);
        }
      };

  private static NodeId id(int n) {
    byte[] bytes = new byte[NodeId.BYTES];
    bytes[0] = (byte) n;
    return NodeId.ofBytes(bytes);
  }

  private LinkCore core(int self, long seed) {
    return new LinkCore(config, id(self), new Random(seed));
  }

  private List<String> step(LinkCore core, long now, LinkInput input) {
    out.clear();
    core.step(now, input, effects);
    return List.copyOf(out);
  }

  @Test
  void aWantedPeerIsDialledAtOnceAndItsLinkIsUp() {
    LinkCore core = core(1, 1);
    assertThat(step(core, 0, new LinkInput.Want(id(2), THERE))).containsExactly("dial 2 " + THERE);
    assertThat(step(core, 1, new LinkInput.Dialed(2, id(2)))).containsExactly("up 2");
    assertThat(core.links()).singleElement().satisfies(l -> assertThat(l.up()).isTrue());
    assertThat(core.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    assertThat(step(core, 2, new LinkInput.Unwant(id(2))))
        .containsExactly("close 2", "down no longer needed");
    assertThat(core.links()).isEmpty();
  }

  @Test
  void failuresBackOffExponentiallyWithFullJitterInsideTheEnvelopeINVSYN4() {
    boolean spread = false;
    for (int seed = 0; seed < 50; seed++) {
      LinkCore core = core(1, seed);
      long now = 0;
      long link = 2;
      step(core, now, new LinkInput.Want(id(2), THERE));
      for (int failure = 1; failure <= 12; failure++) {
        step(core, now, new LinkInput.DialFailed(link, "refused"));
        long wait = Math.max(0, core.nextDeadlineNanos() - now);
        long ceilingMillis =
            Math.min(config.reconnectMaxMillis(), config.reconnectMinMillis() << (failure - 1));
        assertThat(wait).isLessThanOrEqualTo(ceilingMillis * 1_000_000);
        spread |= failure == 12 && wait > 5 * SECOND;
        if (out.isEmpty()) {
          now = core.nextDeadlineNanos();
          step(core, now, new LinkInput.Timer());
        }
        link += 2;
        assertThat(out).containsExactly("dial " + link + " " + THERE);
      }
      assertThat(core.links().getFirst().lastError()).isEqualTo("refused");
    }
    assertThat(spread).isTrue();
  }

  @Test
  void peersAtOneAddressShareADialRateExceptTheLatest_INV_SYN_4() {
    int one = 0;
    int twelve = 0;
    for (int seed = 0; seed < 20; seed++) {
      one += dialsWithin(600 * SECOND, 1, seed);
      twelve += dialsWithin(600 * SECOND, 12, seed);
    }
    // Twice as often, and some more until they wait for each other.
    assertThat(twelve).isLessThan(3 * one);
  }

  @Test
  void fortyAtOneAddressAreNotDialledAllAtOnceINVSYN4() {
    for (int seed = 0; seed < 20; seed++) {
      assertThat(dialsWithin(10 * SECOND, 40, seed)).isLessThan(60); // what the checker allows
    }
  }

  /** How many dials go to one address, where none of so many former identities answers. */
  private int dialsWithin(long nanos, int identities, long seed) {
    LinkCore core = core(1, seed);
    List<String> dials = new ArrayList<>();
    for (int peer = 2; peer < 2 + identities; peer++) {
      dials.addAll(step(core, 0, new LinkInput.Want(id(peer), THERE)));
    }
    int count = 0;
    long now = 0;
    while (now < nanos) {
      for (String dial : List.copyOf(dials)) {
        dials.remove(dial);
        count++;
        long link = Long.parseLong(dial.substring("dial ".length(), dial.lastIndexOf(' ')));
        dials.addAll(step(core, now, new LinkInput.DialFailed(link, "another identity")));
      }
      if (dials.isEmpty()) {
        now = core.nextDeadlineNanos();
        dials.addAll(step(core, now, new LinkInput.Timer()));
      }
    }
    return count;
  }

  @Test
  void whenBothDialAtOnceBothKeepTheLowerOnesLinkInWhateverOrderTheyHear() {
    for (int order = 0; order < 4; order++) {
      LinkCore low = core(1, 1);
      LinkCore high = core(2, 2);
      step(low, 0, new LinkInput.Want(id(2), THERE));
      step(high, 0, new LinkInput.Want(id(1), THERE));
      // The low one's link is 2 there and 101 at the high one; the high one's is 2 there and 201 at
      // the low one.
      List<LinkInput> atLow =
          List.of(new LinkInput.Dialed(2, id(2)), new LinkInput.Accepted(201, id(2), THERE));
      List<LinkInput> atHigh =
          List.of(new LinkInput.Dialed(2, id(1)), new LinkInput.Accepted(101, id(1), THERE));
      for (int i = 0; i < 2; i++) {
        step(low, SECOND, atLow.get(order % 2 == 0 ? i : 1 - i));
        step(high, SECOND, atHigh.get(order / 2 == 0 ? i : 1 - i));
      }
      assertThat(low.linkOf(id(2))).isEqualTo(2);
      assertThat(high.linkOf(id(1))).isEqualTo(101);
      assertThat(step(low, 6 * SECOND, new LinkInput.Timer())).containsExactly("close 201");
      assertThat(step(high, 6 * SECOND, new LinkInput.Timer())).containsExactly("close 2");
      assertThat(step(low, 6 * SECOND, new LinkInput.Closed(201, "x"))).isEmpty();
    }
  }

  @Test
  void endsThatSeeTwoDialsFinishInOppositeOrdersKeepTheSameLink() {
    LinkCore dialler = core(1, 1);
    LinkCore acceptor = core(2, 2);
    step(dialler, 0, new LinkInput.Seed(PeerAddress.parse("192.0.2.2:7940")));
    step(dialler, 0, new LinkInput.Want(id(2), THERE));
    // The dialler's links 2 and 4 are the acceptor's 21 and 41.
    step(dialler, 0, new LinkInput.Dialed(2, id(2)));
    step(dialler, 0, new LinkInput.Dialed(4, id(2)));
    step(acceptor, 0, new LinkInput.Accepted(41, id(1), THERE));
    step(acceptor, 0, new LinkInput.Accepted(21, id(1), THERE));

    assertThat(step(dialler, SECOND, new LinkInput.Timer())).containsExactly("close 2");
    assertThat(step(acceptor, SECOND, new LinkInput.Timer())).isEmpty();
    assertThat(step(acceptor, 2 * SECOND, new LinkInput.Closed(21, "closed")))
        .containsExactly("down closed", "up 41");
    assertThat(acceptor.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    assertThat(dialler.linkOf(id(2))).isEqualTo(4);
  }

  @Test
  void aCrossingDialThatLookedLikeARedialGivesWayWhenThePeerClosesIt() {
    LinkCore low = core(1, 1);
    step(low, 0, new LinkInput.Want(id(2), THERE));
    step(low, 0, new LinkInput.Dialed(2, id(2)));
    step(low, 26 * SECOND, new LinkInput.Accepted(7, id(2), THERE));
    assertThat(step(low, 27 * SECOND, new LinkInput.Timer())).isEmpty();
    assertThat(step(low, 28 * SECOND, new LinkInput.Closed(7, "closed"))).endsWith("up 2");
    assertThat(low.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aSeedThatIsAlsoWantedIsDialledOnce() {
    LinkCore core = core(1, 1);
    step(core, 0, new LinkInput.Seed(THERE));
    assertThat(step(core, 0, new LinkInput.Want(id(2), THERE))).isEmpty();
    assertThat(step(core, SECOND, new LinkInput.Dialed(2, id(2)))).containsExactly("up 2");
    assertThat(step(core, SECOND, new LinkInput.Seed(THERE))).isEmpty();
    assertThat(core.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aPeerThatOnlyClaimsASeedsAddressDoesNotSuppressItsDial() {
    LinkCore core = core(1, 1);
    step(core, 0, new LinkInput.Accepted(7, id(3), PeerAddress.parse("10.0.0.3:50000")));
    step(core, 0, new LinkInput.Want(id(3), THERE));
    assertThat(step(core, 0, new LinkInput.Seed(THERE))).containsExactly("dial 2 " + THERE);
  }

  @Test
  void lateRedialReplacesAHalfOpenLink() {
    LinkCore core = core(1, 1);
    step(core, 0, new LinkInput.Want(id(2), THERE));
    step(core, 0, new LinkInput.Dialed(2, id(2)));
    assertThat(step(core, 60 * SECOND, new LinkInput.Accepted(7, id(2), THERE)))
        .containsExactly("up 7");
    assertThat(core.linkOf(id(2))).isEqualTo(7);
  }

  @Test
  void aLinkThatEndsIsToldAndDialledAgain() {
    LinkCore core = core(1, 3);
    step(core, 0, new LinkInput.Want(id(2), THERE));
    step(core, 0, new LinkInput.Dialed(2, id(2)));
    assertThat(step(core, 20 * SECOND, new LinkInput.Closed(2, "reset"))).contains("down reset");
    assertThat(core.nextDeadlineNanos())
        .isLessThanOrEqualTo(20 * SECOND + config.reconnectMinMillis() * 1_000_000);
    assertThat(step(core, 21 * SECOND, new LinkInput.Timer())).containsExactly("dial 4 " + THERE);
  }

  @Test
  void aSignOfLifeShortensALongWaitOnce() {
    LinkCore core = core(1, 4);
    long now = 0;
    step(core, now, new LinkInput.Want(id(2), THERE));
    for (int i = 0; i < 20 || core.nextDeadlineNanos() - now < 5 * SECOND; i++) {
      step(core, now, new LinkInput.DialFailed(2 + 2L * i, "refused"));
      if (core.nextDeadlineNanos() - now < 5 * SECOND || i < 19) {
        now = Math.max(now, core.nextDeadlineNanos());
        step(core, now, new LinkInput.Timer());
      }
    }
    step(core, now, new LinkInput.Evidence(id(2)));
    assertThat(core.nextDeadlineNanos() - now)
        .isLessThanOrEqualTo(LinkCore.EVIDENCE_DELAY_MILLIS * 1_000_000);
  }

  @Test
  void aSeedIsTriedUntilSomebodyAnswersThere() {
    LinkCore core = core(1, 5);
    assertThat(step(core, 0, new LinkInput.Seed(THERE))).containsExactly("dial 2 " + THERE);
    step(core, 0, new LinkInput.DialFailed(2, "refused"));
    assertThat(step(core, SECOND, new LinkInput.Timer())).containsExactly("dial 4 " + THERE);
    assertThat(step(core, SECOND, new LinkInput.Dialed(4, id(9)))).containsExactly("up 4");
    assertThat(core.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    assertThat(core.links()).singleElement().satisfies(l -> assertThat(l.id()).isEqualTo(id(9)));
  }

  @Test
  void aDialThatIsNeverAnsweredIsGivenUp() {
    LinkCore core = core(1, 6);
    step(core, 0, new LinkInput.Want(id(2), THERE));
    assertThat(step(core, 25 * SECOND, new LinkInput.Timer())).contains("close 2");
    assertThat(step(core, 27 * SECOND, new LinkInput.Timer())).containsExactly("dial 4 " + THERE);
    assertThat(step(core, 27 * SECOND, new LinkInput.Dialed(2, id(2)))).containsExactly("close 2");
  }

  /** Else one end would keep the first and the other the second, and both would be closed. */
  @Test
  void aDialThatCrossedTheLowerOnesLosesHoweverLongItTook() {
    LinkCore high = core(2, 6);
    step(high, 0, new LinkInput.Want(id(1), THERE));
    assertThat(step(high, 0, new LinkInput.Accepted(7, id(1), THERE))).containsExactly("up 7");
    assertThat(step(high, 20 * SECOND, new LinkInput.Dialed(2, id(1)))).isEmpty();
    assertThat(high.linkOf(id(1))).isEqualTo(7);
  }

  /** The transport allows 5 s for connecting and 15 s for the handshake. */
  @Test
  void aSlowHandshakeIsWaitedFor() {
    LinkCore core = core(1, 6);
    step(core, 0, new LinkInput.Want(id(2), THERE));
    assertThat(step(core, 20 * SECOND, new LinkInput.Timer())).isEmpty();
    assertThat(step(core, 20 * SECOND, new LinkInput.Dialed(2, id(2)))).containsExactly("up 2");
  }

  @Test
  void aMovedPeerIsDialledAtItsNewAddressWithoutWaiting() {
    LinkCore core = core(1, 7);
    step(core, 0, new LinkInput.Want(id(2), THERE));
    PeerAddress moved = PeerAddress.parse("10.0.0.3:7940");
    assertThat(step(core, 1, new LinkInput.Want(id(2), moved))).containsExactly("dial 4 " + moved);
  }
}
