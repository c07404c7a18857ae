package io.weft.security.tunnel;

import static io.weft.security.tunnel.TwoHosts.HIGH;
import static io.weft.security.tunnel.TwoHosts.LOW;
import static io.weft.security.tunnel.TwoHosts.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weft.security.tunnel.TunnelMessage.ExchangeId;
import io.weft.security.tunnel.TwoHosts.Letter;
import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TunnelKeyCoreTest {
  private static final long MINUTE = 60 * SECOND;

  private final TwoHosts hosts = hosts();

  private static TwoHosts hosts() {
    return new TwoHosts(TunnelKeyConfig.defaults(), new HybridExchange());
  }

  private TwoHosts settled() {
    hosts.bothUp();
    hosts.run(MINUTE);
    hosts.assertSettled();
    return hosts;
  }

  @Test
  void twoHostsThatMeetHaveKeysForBothDirectionsOfOneExchange() {
    settled();
    assertThat(hosts.low.installs).isEqualTo(1);
    assertThat(hosts.high.installs).isEqualTo(1);
  }

  @Test
  void hostsThatAnsweredStaleOffersGetKeysOnceStarvationEnds() {
    hosts.stretch = 16;
    hosts.bothUp();
    hosts.toNextDeadline(); // the higher ID offers too
    hosts.low.step(new TunnelKeyInput.PeerGone(HIGH));
    hosts.high.step(new TunnelKeyInput.PeerGone(LOW));
    hosts.admitNanos = SECOND;
    hosts.bothUp();
    hosts.deliverAll();
    hosts.admitNanos = 0;
    hosts.run(MINUTE);
    assertThat(hosts.low.hasOutbound).isFalse();

    endStarvation();
    hosts.run(30 * SECOND);
    hosts.assertSettled();
  }

  @Test
  void retransmissionsSpeedUpOnceStarvationEnds() {
    hosts.stretch = 16;
    hosts.bothUp();
    for (int i = 0; i < 20; i++) {
      hosts.toNextDeadline();
    }
    hosts.wire.clear();

    endStarvation();
    for (TwoHosts.Host host : List.of(hosts.low, hosts.high)) {
      assertThat(host.core.nextDeadlineNanos()).isLessThanOrEqualTo(hosts.nowNanos + 30 * SECOND);
    }
  }

  private void endStarvation() {
    hosts.stretch = 1;
    hosts.low.step(new TunnelKeyInput.Timer());
    hosts.high.step(new TunnelKeyInput.Timer());
  }

  /** Constant rotation requests must leave a slow host idle for most of the time. */
  @Test
  void rotationsThatAreAskedForAllTheTimeLeaveSlowHostsMostOfIt() {
    settled();
    int busySeconds = 0;
    for (int second = 0; second < 300; second++) {
      for (TwoHosts.Host host : List.of(hosts.low, hosts.high)) {
        host.step(new TunnelKeyInput.Rotate());
        host.step(new TunnelKeyInput.Timer());
      }
      List<TwoHosts.Letter> sent = List.copyOf(hosts.wire);
      hosts.wire.clear();
      busySeconds += hosts.low.status().exchanging() ? 1 : 0;
      hosts.nowNanos += SECOND;
      sent.forEach(hosts::deliver);
    }
    assertThat(busySeconds).isLessThan(150);
    assertThat(hosts.low.installs).isGreaterThan(10);
  }

  /** One exchange has taken a minute, and another was asked for at its beginning. */
  private int installsWhenARestBegins() {
    settled();
    hosts.low.step(new TunnelKeyInput.Rotate());
    hosts.low.step(new TunnelKeyInput.Rotate());
    hosts.nowNanos += MINUTE;
    hosts.deliverAll();
    return hosts.low.installs;
  }

  @Test
  void deferredRotationsCoalesceAndRunWithinTwentySeconds() {
    int before = installsWhenARestBegins();
    hosts.low.step(new TunnelKeyInput.Rotate());
    hosts.run(19 * SECOND);
    assertThat(hosts.low.installs).isEqualTo(before);
    hosts.run(SECOND);
    assertThat(hosts.low.installs).isEqualTo(before + 1);
    hosts.run(MINUTE);
    assertThat(hosts.low.installs).isEqualTo(before + 1);
  }

  @Test
  void anExchangeThatWasUnderWayFulfilsNoRotationAtEitherEnd() {
    settled();
    hosts.low.step(new TunnelKeyInput.Rotate());
    hosts.deliver(hosts.wire.removeFirst());
    hosts.low.step(new TunnelKeyInput.Rotate());
    hosts.high.step(new TunnelKeyInput.Rotate());
    int before = hosts.low.status().spiOut();

    hosts.deliverAll();
    assertThat(hosts.low.status().spiOut()).isNotEqualTo(before);
    assertThat(hosts.low.status().rotation()).isEqualTo(hosts.low.core.rotations() - 1);
    assertThat(hosts.high.status().rotation()).isEqualTo(hosts.high.core.rotations() - 1);

    hosts.run(MINUTE);
    assertThat(hosts.low.status().rotation()).isEqualTo(hosts.low.core.rotations());
    assertThat(hosts.high.status().rotation()).isEqualTo(hosts.high.core.rotations());
  }

  @Test
  void aRotationIsNotFulfilledWhileThePeerSendsWithOldKeys() {
    settled();
    hosts.low.step(new TunnelKeyInput.Rekey(null));
    hosts.deliver(hosts.wire.removeFirst());
    hosts.deliver(hosts.wire.removeFirst());
    assertThat(hosts.low.status().rotation()).isLessThan(hosts.low.core.rotations());
    hosts.deliverAll();
    assertThat(hosts.low.status().rotation()).isEqualTo(hosts.low.core.rotations());
  }

  @Test
  void keysThatMustGoWaitForNoRest() {
    int before = installsWhenARestBegins();
    hosts.low.step(new TunnelKeyInput.Rekey(null));
    hosts.deliverAll();
    assertThat(hosts.low.installs).isEqualTo(before + 1);
  }

  @Test
  void rekeyRequestOutlastsTwoOpenExchanges() {
    settled();
    hosts.low.step(new TunnelKeyInput.Rotate());
    for (int i = 0; i < 3; i++) { // offer, answer, ready
      hosts.deliver(hosts.wire.removeFirst());
    }
    hosts.high.step(new TunnelKeyInput.Rotate());
    hosts.deliver(hosts.wire.removeLast()); // its offer overtakes 'done'
    int before = hosts.low.installs;

    hosts.low.step(new TunnelKeyInput.Rekey(null));
    hosts.run(MINUTE);

    assertThat(hosts.low.installs).isEqualTo(before + 1);
    hosts.assertSettled();
  }

  @Test
  void anExchangeResumesWithoutBackoffAfterOnlyTheAnswererLostTheLink() {
    hosts.bothUp();
    for (int retry = 0; retry < PeerKeys.MAX_SENDS; retry++) {
      hosts.wire.clear();
      hosts.nowNanos = hosts.low.core.nextDeadlineNanos();
      hosts.low.step(new TunnelKeyInput.Timer());
    }
    hosts.deliver(hosts.wire.removeFirst());
    hosts.wire.clear(); // the answer

    hosts.high.step(new TunnelKeyInput.PeerDown(LOW));
    hosts.high.step(new TunnelKeyInput.PeerUp(LOW));
    hosts.run(2 * SECOND);

    assertThat(hosts.low.status().spiOut()).isNotZero().isEqualTo(hosts.high.status().spiIn());
    hosts.run(MINUTE);
    hosts.assertSettled();
  }

  @Test
  void lowerIdWinsSimultaneousOffers() {
    settled();
    hosts.low.step(new TunnelKeyInput.Rekey(null));
    hosts.high.step(new TunnelKeyInput.Rekey(LOW));
    assertThat(hosts.wire).hasSize(2);
    hosts.run(MINUTE);
    hosts.assertSettled();
    assertThat(hosts.low.installs).isEqualTo(2);
    assertThat(hosts.high.installs).isEqualTo(2);
  }

  @Test
  void rekeyRequestedDuringAnExchangeRunsAfterIt() {
    settled();
    hosts.low.step(new TunnelKeyInput.Rekey(null));
    hosts.deliver(hosts.wire.removeFirst());
    hosts.deliver(hosts.wire.removeFirst());
    // The low one has the other's answer and new keys, and still waits to hear that all is done.
    hosts.low.step(new TunnelKeyInput.Rekey(null));
    hosts.run(MINUTE);
    hosts.assertSettled();
    assertThat(hosts.low.installs).isEqualTo(3);
  }

  /** Both ends must settle on the same keys, even if one offer gets two different responses. */
  @Test
  void anOfferThatIsAnsweredTwiceIsDoneOnlyByTheAnswerThatWasTaken() {
    hosts.bothUp();
    Letter offer = hosts.wire.removeFirst();
    hosts.deliver(offer);
    hosts.deliver(hosts.wire.removeFirst());
    Letter ready = hosts.wire.removeFirst();
    // The high one drops all keys, as it hears that its peer has moved, and then gets the offer
    // once more, which was repeated meanwhile.
    hosts.strict = false;
    hosts.high.step(new TunnelKeyInput.PeerGone(LOW));
    hosts.high.step(new TunnelKeyInput.PeerUp(LOW));
    hosts.deliver(offer);
    hosts.deliver(ready);
    hosts.deliverAll();
    hosts.run(MINUTE);
    hosts.strict = true;
    hosts.assertSettled();
  }

  /** If the responses to an offer are lost, its retransmission must not be rejected as old. */
  @Test
  void retransmittedOfferIsAnsweredHoweverLate() {
    hosts.bothUp();
    // By now the low one waits for half a minute between two letters.
    ExchangeId before = passToHigh(300 * SECOND, hosts.nowNanos);
    ExchangeId offered = before;
    while (offered.equals(before)) {
      offered = passToHigh(1, hosts.nowNanos);
    }
    passToHigh(21 * SECOND, hosts.nowNanos); // the high one's timeout is over
    assertThat(hosts.low.hasOutbound).isFalse();
    assertThat(toNextOffer()).as("it is the same one").isEqualTo(offered);
    hosts.deliverAll();
    assertThat(hosts.low.hasOutbound).isTrue();
    hosts.run(MINUTE);
    hosts.assertSettled();
  }

  /** For so long only what the low one says arrives; the exchange that it offers at the end. */
  private ExchangeId passToHigh(long nanos, long fromNanos) {
    ExchangeId last = toNextOffer();
    while (true) {
      hosts.deliverAllFrom(LOW);
      if (hosts.nowNanos >= fromNanos + nanos) {
        return last;
      }
      last = toNextOffer();
    }
  }

  /** Until the low one has said something. */
  private ExchangeId toNextOffer() {
    while (hosts.wire.stream().noneMatch(letter -> letter.from().equals(LOW))) {
      hosts.wire.clear();
      hosts.toNextDeadline();
    }
    Letter letter = hosts.wire.stream().filter(l -> l.from().equals(LOW)).findFirst().orElseThrow();
    return TunnelMessage.decode(letter.payload()).orElseThrow().exchange();
  }

  @Test
  void theOldInboundIsRemovedOnlyAfterItHasDrainedINV_SEC_3() {
    settled();
    int old = hosts.low.inbound.firstKey();
    hosts.low.step(new TunnelKeyInput.Rekey(HIGH));
    hosts.deliverAll();
    assertThat(hosts.low.inbound).hasSize(2).containsKey(old);
    hosts.run(9 * SECOND);
    assertThat(hosts.low.inbound).containsKey(old);
    hosts.run(2 * SECOND);
    assertThat(hosts.low.inbound).hasSize(1).doesNotContainKey(old);
    assertThat(hosts.high.inbound).hasSize(1);
  }

  @Test
  void keysAreReplacedAfterTheirPacketsBytesOrTime() {
    settled();
    hosts.low.step(new TunnelKeyInput.Sent(HIGH, (1L << 30) - 1, 0));
    assertThat(hosts.wire).isEmpty();
    hosts.low.step(new TunnelKeyInput.Sent(HIGH, 1, 0));
    hosts.run(MINUTE);
    assertThat(hosts.low.installs).isEqualTo(2);
    hosts.high.step(new TunnelKeyInput.Sent(LOW, 1, 1L << 40));
    hosts.run(MINUTE);
    assertThat(hosts.low.installs).isEqualTo(3);
    hosts.run(61 * MINUTE);
    assertThat(hosts.low.installs).isGreaterThanOrEqualTo(4);
    hosts.assertSettled();
  }

  @Test
  void aLostLinkKeepsTheKeysAndALinkAgainMakesFreshOnes() {
    settled();
    SaKeys before = hosts.low.outbound;
    hosts.low.step(new TunnelKeyInput.PeerDown(HIGH));
    hosts.high.step(new TunnelKeyInput.PeerDown(LOW));
    assertThat(hosts.low.outbound).isEqualTo(before);
    hosts.bothUp();
    hosts.run(MINUTE);
    hosts.assertSettled();
    assertThat(hosts.low.outbound).isNotEqualTo(before);
  }

  @Test
  void aPeerThatIsGoneLeavesNothing() {
    settled();
    hosts.strict = false;
    hosts.low.step(new TunnelKeyInput.PeerGone(HIGH));
    assertThat(hosts.low.inbound).isEmpty();
    assertThat(hosts.low.hasOutbound).isFalse();
    assertThat(hosts.low.core.statuses()).isEmpty();
    assertThat(hosts.low.core.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void hostThatRestartsMidExchangeGetsNewKeys() {
    for (int delivered = 0; delivered < 4; delivered++) {
      TwoHosts pair = hosts();
      pair.strict = false;
      pair.bothUp();
      for (int i = 0; i < delivered; i++) {
        pair.deliver(pair.wire.remove(0));
      }
      pair.wire.clear();
      pair.high.restart(77);
      pair.low.step(new TunnelKeyInput.PeerDown(HIGH));
      pair.bothUp();
      pair.run(2 * MINUTE);
      pair.strict = true;
      pair.assertSettled();
    }
  }

  @Test
  void aSilentPeerIsTriedForEverWithWaitsThatAreBounded() {
    hosts.low.step(new TunnelKeyInput.PeerUp(HIGH));
    long last = 0;
    for (int i = 0; i < 60; i++) {
      hosts.wire.clear();
      hosts.toNextDeadline();
      assertThat(hosts.nowNanos - last).isLessThanOrEqualTo(30 * SECOND);
      last = hosts.nowNanos;
    }
    hosts.high.step(new TunnelKeyInput.PeerUp(LOW));
    hosts.run(2 * MINUTE);
    hosts.assertSettled();
  }

  /** INV-SEC-3 is checked by {@link TwoHosts} at every step. */
  @PropertyTest(tries = 60)
  void whateverIsLostDoubledOrReorderedTheTunnelStandsINV_SEC_3(Inputs inputs) {
    long seed = inputs.get("seed", Gen.seeds());
    SplittableRandom fate = new SplittableRandom(seed);
    TwoHosts pair = hosts();
    pair.bothUp();
    for (int i = 0; i < 60; i++) {
      if (pair.wire.isEmpty()) {
        pair.toNextDeadline();
        continue;
      }
      Letter letter = pair.wire.get(fate.nextInt(pair.wire.size()));
      int dice = fate.nextInt(10);
      if (dice < 8) {
        pair.wire.remove(letter); // else it comes again
      }
      if (dice > 2) {
        pair.deliver(letter);
      }
      if (fate.nextInt(20) == 0) {
        pair.host(fate.nextBoolean() ? LOW : HIGH).step(new TunnelKeyInput.Rekey(null));
      }
    }
    pair.run(10 * MINUTE);
    pair.assertSettled();
  }

  @PropertyTest(tries = 100)
  void malformedMessagesAreCountedAndChangeNothingINV_SEC_4(Inputs inputs) {
    byte[] garbage = inputs.get("garbage", Gen.bytes(0, 255));
    boolean properHead =
        garbage.length >= TunnelMessage.HEAD_BYTES
            && garbage[0] == TunnelMessage.VERSION
            && garbage[1] >= 1
            && garbage[1] <= 6;
    // Chance may make a proper message; without such a head the decoder's word is not taken for it.
    assumeTrue(!properHead || TunnelMessage.decode(garbage).isEmpty());
    TwoHosts pair = hosts();
    pair.bothUp();
    pair.wire.clear();
    pair.deliver(new Letter(LOW, HIGH, garbage));
    assertThat(pair.high.status().malformed()).isEqualTo(1);
    pair.run(MINUTE);
    pair.assertSettled();
  }

  @Test
  void anAnswerToNoOfferChangesNothingINV_SEC_4() {
    hosts.bothUp();
    hosts.wire.clear();
    var stray =
        new TunnelMessage.Answer(new TunnelMessage.ExchangeId(0, 0), 256, 0, 0, new byte[0]);
    hosts.deliver(new Letter(LOW, HIGH, stray.encode()));
    assertThat(hosts.high.status().malformed()).as("its share is not looked at").isZero();
    hosts.run(MINUTE);
    hosts.assertSettled();
  }

  @Test
  void damagedSharesAreCountedAndTheExchangeIsTriedAgain() {
    hosts.bothUp();
    Letter offer = hosts.wire.remove(0);
    byte[] zeroPoint = offer.payload().clone();
    int share = TunnelMessage.HEAD_BYTES + 2 * Integer.BYTES;
    Arrays.fill(zeroPoint, share, share + 32, (byte) 0);
    hosts.deliver(new Letter(LOW, HIGH, zeroPoint));
    hosts.deliver(new Letter(LOW, HIGH, Arrays.copyOf(offer.payload(), 100)));
    hosts.deliver(new Letter(LOW, HIGH, new byte[TunnelMessage.MAX_BYTES + 1]));
    assertThat(hosts.high.status().malformed()).isEqualTo(3);
    assertThat(hosts.high.inbound).isEmpty();
    hosts.run(MINUTE);
    hosts.assertSettled();
  }

  @Test
  void messagesOfStrangersChangeNothing() {
    hosts.deliver(new Letter(LOW, HIGH, new byte[50]));
    assertThat(hosts.high.core.statuses()).isEmpty();
  }

  /** Confirming an SA that has been evicted must not drain the remaining ones. */
  @Test
  void confirmingAnAssociationThatWasPushedOutRemovesNoOther() {
    InboundKeys inbound = new InboundKeys(HIGH, new SpiPool(new SplittableRandom(1), 0));
    hosts.strict = false;
    for (int spi = 300; spi <= 300 + InboundKeys.MAX; spi++) {
      inbound.install(new SaKeys(spi, new byte[32], new byte[4], 0), hosts.low);
    }
    assertThat(hosts.low.inbound).hasSize(InboundKeys.MAX).doesNotContainKey(300);
    inbound.confirm(300, 5);
    inbound.removeDrained(10, hosts.low);
    assertThat(hosts.low.inbound).hasSize(InboundKeys.MAX);
  }

  @Test
  void keysAreNeverShown() {
    assertThat(new SaKeys(300, new byte[32], new byte[4], 0).toString())
        .isEqualTo("SaKeys[spi 300]");
  }

  /** The link breaks and comes back; the exchange begins, and the answer is lost or arrives. */
  private void breakInMidExchange(boolean answerArrives) {
    hosts.low.step(new TunnelKeyInput.PeerDown(HIGH));
    hosts.high.step(new TunnelKeyInput.PeerDown(LOW));
    hosts.wire.clear();
    hosts.bothUp();
    while (!hosts.wire.isEmpty()) {
      Letter letter = hosts.wire.remove(0);
      if (letter.to().equals(HIGH)
          && TunnelMessage.decode(letter.payload()).orElseThrow() instanceof TunnelMessage.Offer) {
        hosts.deliver(letter);
      } else if (letter.to().equals(LOW) && answerArrives) {
        hosts.deliver(letter);
      }
    }
  }

  @Test
  void anAssociationInUseIsNotPushedOutHoweverOftenTheLinkBreaksInMidExchangeINV_SEC_3() {
    settled();
    // The low host sends on this one, and the high host is never told so by a "ready".
    breakInMidExchange(true);
    int used = hosts.low.outbound.spi();
    for (int i = 0; i < 3 * InboundKeys.MAX; i++) {
      breakInMidExchange(false);
      assertThat(hosts.high.inbound).containsKey(used);
      assertThat(hosts.high.inbound.size()).isLessThanOrEqualTo(InboundKeys.MAX);
    }
    hosts.bothUp();
    hosts.run(MINUTE);
    hosts.assertSettled();
  }

  @Test
  void linksThatBreakAfterEachAnswerPushOutOnlyWhatThePeerHasLeftINV_SEC_3() {
    settled();
    for (int i = 0; i < 3 * InboundKeys.MAX; i++) {
      breakInMidExchange(i % 3 != 0); // TwoHosts looks after each step that the peer holds it
      assertThat(hosts.high.inbound.size()).isLessThanOrEqualTo(InboundKeys.MAX);
    }
    hosts.bothUp();
    hosts.run(MINUTE);
    hosts.assertSettled();
  }

  @Test
  void aPeerThatStartsAgainAndAgainKeepsWhatItsKernelMayStillSendOn() {
    settled();
    int used = hosts.low.outbound.spi();
    hosts.strict = false;
    for (int i = 0; i < 3 * InboundKeys.MAX; i++) {
      hosts.low.restart(100 + i);
      breakInMidExchange(false);
      assertThat(hosts.high.inbound).containsKey(used);
    }
  }

  @ParameterizedTest
  @CsvSource({"8, 2, 2", "2, 8, 2", "8, 0, 0", "0, 8, 0", "64, 64, 64"})
  void twoHostsTakeTheLesserNumberOfProcessors(int low, int high, int both) {
    KeyExchange exchange = new HybridExchange();
    TwoHosts two = new TwoHosts(TunnelKeyConfig.forProcessors(low), exchange);
    two.high.core =
        new TunnelKeyCore(
            HIGH, TunnelKeyConfig.forProcessors(high), exchange, new SplittableRandom(2));
    two.bothUp();
    two.deliverAll();

    two.assertSettled();
    for (SaKeys keys : List.of(two.low.outbound, two.high.outbound)) {
      assertThat(keys.processors()).isEqualTo(both);
      assertThat(Integer.lowestOneBit(keys.spi())).as("room for their SPIs").isGreaterThan(both);
    }
  }
}
