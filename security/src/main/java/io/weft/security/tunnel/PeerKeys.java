package io.weft.security.tunnel;

import io.weft.security.identity.NodeId;
import io.weft.security.tunnel.KeyExchange.Secrets;
import io.weft.security.tunnel.KeyExchange.Transcript;
import io.weft.security.tunnel.TunnelMessage.Answer;
import io.weft.security.tunnel.TunnelMessage.Done;
import io.weft.security.tunnel.TunnelMessage.ExchangeId;
import io.weft.security.tunnel.TunnelMessage.Offer;
import io.weft.security.tunnel.TunnelMessage.Ready;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The key exchange with one peer, between offerer O and answerer A:
 *
 * <pre>
 *   O  offer(SPI o, share)  ─────►  A   makes the keys, installs inbound a
 *   O  ◄─────  answer(SPI a, share)  A
 *   O  installs inbound o, sends on a from now on
 *   O  ready(SPI a)  ─────────────►  A   sends on o from now on; older inbounds drain
 *   O  ◄──────────────────────  done A
 *   O  older inbounds drain
 * </pre>
 *
 * <p>Neither side sends on an SA until the peer has installed it, or removes one until the peer has
 * stopped using it (INV-SEC-3). The offerer retransmits offer and ready, and every copy gets a
 * response. A stalled exchange is replaced by a new one with new keys.
 *
 * <p>Up to three exchanges can be open: {@code offering} (local, awaiting answer), {@code
 * answering} (remote, awaiting ready) and {@code confirming} (local, awaiting done). If offers
 * cross, the lower ID's wins. A newer exchange clears the slots of older ones, so neither side
 * reverts to an older SA. Sequence numbers identify stale offers.
 */
final class PeerKeys {
  /** Transmissions of one message before the exchange restarts. */
  static final int MAX_SENDS = 5;

  private static final long NEVER = Long.MAX_VALUE;
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final int MAX_DOUBLINGS = 20;

  private final NodeId peer;
  private final TunnelKeyCore.Shared shared;
  private final InboundKeys inbound;
  private final RekeySchedule schedule = new RekeySchedule();

  private boolean linked;
  private long offerAtNanos = NEVER;
  private int failures;
  private @Nullable Offering offering;
  private @Nullable Answering answering;
  private @Nullable Confirming confirming;
  private @Nullable ExchangeId newestAnswered;

  /** An exchange whose answer was abandoned unconfirmed; its offer may still be retransmitted. */
  private @Nullable ExchangeId abandoned;

  private @Nullable Ready lastReady;

  private int outboundSpi;
  private long keyedAtNanos;
  private long rotation;
  private long packets;
  private long bytes;
  private long malformed;

  private record Offering(
      ExchangeId exchange, long rotation, int spi, KeyExchange.Offer secret, Retry retry) {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Answering(
      ExchangeId exchange,
      long rotation,
      int inboundSpi,
      SaKeys outbound,
      byte[] answer,
      Timeout timeout) {}

  private record Confirming(ExchangeId exchange, long rotation, int inboundSpi, Retry retry) {}

  /** A message awaiting a response. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Retry(byte[] message, int sends, Timeout timeout) {}

  /** A wait for the peer, whose length in {@code nanos} includes the factor {@code stretch}. */
  private record Timeout(long startNanos, long nanos, int stretch) {}

  PeerKeys(NodeId peer, TunnelKeyCore.Shared shared) {
    this.peer = peer;
    this.shared = shared;
    this.inbound = new InboundKeys(peer, shared.spis());
  }

  void up(long nowNanos, TunnelKeyEffects out) {
    abandonExchanges();
    linked = true;
    failures = 0;
    if (hasLowerId()) {
      startOffer(nowNanos, out);
    } else {
      offerAtNanos =
          nowNanos + shared.config().offerGraceMillis() * shared.stretch() * NANOS_PER_MILLI;
    }
  }

  void down() {
    abandonExchanges();
    linked = false;
  }

  void gone(TunnelKeyEffects out) {
    abandonExchanges();
    inbound.removeAll(out);
    if (outboundSpi != 0) {
      out.removeOutbound(peer, outboundSpi);
      outboundSpi = 0;
    }
  }

  /** Requests keys from an exchange that starts after this call. */
  void renew(long nowNanos, TunnelKeyEffects out) {
    if (isExchanging()) {
      schedule.requestUrgent();
    }
    rekey(nowNanos, out);
  }

  /** Like {@link #renew}, but rate-limited. */
  void rotate(long nowNanos, TunnelKeyEffects out) {
    if (isExchanging()) {
      schedule.requestRoutine(nowNanos);
    } else if (!schedule.isCoolingDown()) {
      rekey(nowNanos, out);
    }
  }

  private void rekey(long nowNanos, TunnelKeyEffects out) {
    schedule.started();
    if (linked && !isExchanging()) {
      startOffer(nowNanos, out);
    }
  }

  void sent(long nowNanos, long morePackets, long moreBytes, TunnelKeyEffects out) {
    packets += morePackets;
    bytes += moreBytes;
    if (outboundSpi != 0
        && (packets >= shared.config().rekeyPackets() || bytes >= shared.config().rekeyBytes())) {
      rekey(nowNanos, out);
    }
  }

  void received(long nowNanos, byte[] payload, TunnelKeyEffects out) {
    if (!linked) {
      return;
    }
    Optional<TunnelMessage> message = TunnelMessage.decode(payload);
    if (message.isEmpty()) {
      malformed++;
      return;
    }
    try {
      switch (message.get()) {
        case Offer offer -> onOffer(nowNanos, offer, out);
        case Answer answer -> onAnswer(nowNanos, answer, out);
        case Ready ready -> onReady(nowNanos, ready, out);
        case Done done -> onDone(nowNanos, done.exchange());
      }
    } catch (GeneralSecurityException e) {
      // An invalid share. No state has changed, so the exchange retries as after a loss.
      malformed++;
    }
  }

  private void onOffer(long nowNanos, Offer offer, TunnelKeyEffects out)
      throws GeneralSecurityException {
    if (isOld(offer.exchange()) && !offer.exchange().equals(abandoned)) {
      if (answering != null && answering.exchange.equals(offer.exchange())) {
        out.send(peer, answering.answer);
      }
      return;
    }
    if (offering != null && hasLowerId()) {
      if (failures > 1) {
        out.send(peer, offering.retry.message); // the link works again, so skip the backoff
      }
      return; // the peer drops its offer when ours arrives
    }
    KeyExchange.Answer made =
        shared.exchange().answer(offer.share(), transcript(peer, shared.self(), offer.exchange()));
    dropOffering();
    int spi = shared.spis().allocate();
    int processors = Math.min(offer.processors(), shared.config().processors());
    byte[] message =
        new Answer(offer.exchange(), spi, outboundSpi, processors, made.share()).encode();
    answering =
        new Answering(
            offer.exchange(),
            shared.rotations(),
            spi,
            direction(offer.spi(), made.secrets().toOfferer(), processors),
            message,
            answerTimeout(nowNanos));
    newestAnswered = offer.exchange();
    abandoned = null;
    offerAtNanos = NEVER;
    inbound.peerSendsOn(offer.sendsOn(), drainedAt(nowNanos));
    inbound.install(direction(spi, made.secrets().toAnswerer(), processors), out);
    out.send(peer, message);
  }

  private void onAnswer(long nowNanos, Answer answer, TunnelKeyEffects out)
      throws GeneralSecurityException {
    Offering ours = offering;
    if (ours == null || !ours.exchange.equals(answer.exchange())) {
      return;
    }
    Secrets secrets =
        ours.secret.complete(answer.share(), transcript(shared.self(), peer, ours.exchange));
    offering = null; // its SPI now belongs to the inbound association
    answering = null; // older than our offer, or our offer would have been dropped for it
    offerAtNanos = NEVER;
    failures = 0;
    inbound.peerSendsOn(answer.sendsOn(), drainedAt(nowNanos));
    int processors = Math.min(answer.processors(), shared.config().processors());
    inbound.install(direction(ours.spi, secrets.toOfferer(), processors), out);
    sendOn(nowNanos, direction(answer.spi(), secrets.toAnswerer(), processors), out);
    byte[] message = new Ready(ours.exchange, answer.spi()).encode();
    confirming =
        new Confirming(
            ours.exchange,
            ours.rotation,
            ours.spi,
            new Retry(message, 1, retryTimeout(nowNanos, 1)));
    out.send(peer, message);
  }

  private void onReady(long nowNanos, Ready ready, TunnelKeyEffects out) {
    Answering theirs = answering;
    // A different SPI means that the peer used a forgotten answer, so its keys differ.
    if (theirs != null
        && theirs.exchange.equals(ready.exchange())
        && theirs.inboundSpi == ready.spi()) {
      answering = null;
      confirming = null; // older, or this exchange's offer would have been dropped
      lastReady = ready;
      sendOn(nowNanos, theirs.outbound, out);
      complete(nowNanos, theirs.rotation, theirs.inboundSpi);
    }
    if (ready.equals(lastReady)) {
      out.send(peer, new Done(ready.exchange()).encode());
    }
  }

  private void onDone(long nowNanos, ExchangeId exchange) {
    Confirming ours = confirming;
    if (ours != null && ours.exchange.equals(exchange)) {
      confirming = null;
      complete(nowNanos, ours.rotation, ours.inboundSpi);
    }
  }

  /** Called once the peer is known to send on this inbound SA. */
  private void complete(long nowNanos, long begunInRotation, int spi) {
    rotation = begunInRotation;
    failures = 0;
    inbound.confirm(spi, drainedAt(nowNanos));
    if (isExchanging()) {
      return; // pending rekey requests may also be newer than that exchange
    }
    long age = shared.config().rekeyMillis() * NANOS_PER_MILLI;
    schedule.completed(nowNanos, nowNanos + age - shared.random().nextLong(age / 10 + 1));
  }

  private long drainedAt(long nowNanos) {
    return nowNanos + shared.config().drainMillis() * NANOS_PER_MILLI;
  }

  private void sendOn(long nowNanos, SaKeys keys, TunnelKeyEffects out) {
    int old = outboundSpi;
    outboundSpi = keys.spi();
    keyedAtNanos = nowNanos;
    packets = 0;
    bytes = 0;
    out.useOutbound(peer, keys);
    if (old != 0) {
      out.removeOutbound(peer, old);
    }
  }

  void timer(long nowNanos, TunnelKeyEffects out) {
    inbound.removeDrained(nowNanos, out);
    if (!linked) {
      return;
    }
    if (answering != null && dueNanos(answering.timeout) <= nowNanos) {
      abandoned = answering.exchange;
      answering = null; // its inbound stays: the peer may be sending on it
      offerAtNanos = nowNanos;
    }
    if (confirming != null && dueNanos(confirming.retry.timeout) <= nowNanos) {
      Retry next = retransmit(nowNanos, confirming.retry, out);
      confirming =
          next == null
              ? null
              : new Confirming(
                  confirming.exchange, confirming.rotation, confirming.inboundSpi, next);
      if (next == null) {
        offerAtNanos = nowNanos;
      }
    }
    if (offering != null && dueNanos(offering.retry.timeout) <= nowNanos) {
      Retry next = retransmit(nowNanos, offering.retry, out);
      if (next == null) {
        dropOffering();
        offerAtNanos = nowNanos;
      } else {
        offering =
            new Offering(offering.exchange, offering.rotation, offering.spi, offering.secret, next);
      }
    }
    if (offerAtNanos <= nowNanos) {
      startOffer(nowNanos, out);
    }
    if (schedule.dueNanos() <= nowNanos) {
      rekey(nowNanos, out);
    }
  }

  long nextDeadlineNanos() {
    long next = inbound.nextDeadlineNanos();
    if (!linked) {
      return next;
    }
    next = Math.min(next, Math.min(offerAtNanos, schedule.dueNanos()));
    next = answering == null ? next : Math.min(next, dueNanos(answering.timeout));
    next = confirming == null ? next : Math.min(next, dueNanos(confirming.retry.timeout));
    return offering == null ? next : Math.min(next, dueNanos(offering.retry.timeout));
  }

  TunnelKeyStatus status() {
    return new TunnelKeyStatus(
        peer,
        linked,
        inbound.confirmed(),
        outboundSpi,
        isExchanging(),
        keyedAtNanos,
        rotation,
        packets,
        bytes,
        malformed);
  }

  private void startOffer(long nowNanos, TunnelKeyEffects out) {
    offerAtNanos = NEVER;
    if (offering != null) {
      return;
    }
    long waitNanos = out.admitExchangeNanos();
    if (waitNanos > 0) {
      offerAtNanos = nowNanos + waitNanos;
      return;
    }
    ExchangeId exchange = shared.nextExchange();
    int spi = shared.spis().allocate();
    KeyExchange.Offer secret = shared.exchange().offer();
    int processors = shared.config().processors();
    byte[] message = new Offer(exchange, spi, outboundSpi, processors, secret.share()).encode();
    failures++;
    offering =
        new Offering(
            exchange,
            shared.rotations(),
            spi,
            secret,
            new Retry(message, 1, retryTimeout(nowNanos, failures)));
    out.send(peer, message);
  }

  /** Retransmits, or returns null at the limit. */
  private @Nullable Retry retransmit(long nowNanos, Retry retry, TunnelKeyEffects out) {
    if (retry.sends >= MAX_SENDS) {
      return null;
    }
    out.send(peer, retry.message);
    failures++;
    return new Retry(retry.message, retry.sends + 1, retryTimeout(nowNanos, failures));
  }

  /** Exponential backoff with equal jitter, so that hosts do not synchronize. */
  private Timeout retryTimeout(long nowNanos, int sends) {
    int stretch = shared.stretch();
    long doubled = shared.config().retryMillis() << Math.min(Math.max(0, sends - 1), MAX_DOUBLINGS);
    long wait = Math.min(doubled, shared.config().maxRetryMillis()) * stretch * NANOS_PER_MILLI;
    return new Timeout(nowNanos, wait / 2 + shared.random().nextLong(wait / 2 + 1), stretch);
  }

  private Timeout answerTimeout(long nowNanos) {
    long wait = shared.config().answerPatienceMillis() * shared.stretch() * NANOS_PER_MILLI;
    return new Timeout(nowNanos, wait, shared.stretch());
  }

  /**
   * A running timeout shrinks as the host recovers from CPU starvation. Otherwise a stalled
   * exchange would leave the tunnel without keys for minutes afterwards (INV-NET-1).
   */
  private long dueNanos(Timeout timeout) {
    return shared.stretch() < timeout.stretch
        ? timeout.startNanos + timeout.nanos / timeout.stretch * shared.stretch()
        : timeout.startNanos + timeout.nanos;
  }

  private void abandonExchanges() {
    dropOffering();
    if (answering != null) {
      abandoned = answering.exchange; // the peer may not have seen the link go down
    }
    answering = null;
    confirming = null;
    offerAtNanos = NEVER;
    schedule.clearRequests();
  }

  private void dropOffering() {
    if (offering != null) {
      shared.spis().release(offering.spi);
      offering = null;
    }
  }

  private boolean isExchanging() {
    return offering != null || answering != null || confirming != null || offerAtNanos != NEVER;
  }

  private boolean hasLowerId() {
    return shared.self().compareTo(peer) < 0;
  }

  private boolean isOld(ExchangeId offered) {
    return newestAnswered != null
        && newestAnswered.instance() == offered.instance()
        && offered.number() <= newestAnswered.number();
  }

  private static Transcript transcript(NodeId offerer, NodeId answerer, ExchangeId exchange) {
    return new Transcript(offerer, answerer, exchange.instance(), exchange.number());
  }

  private static SaKeys direction(int spi, byte[] keyAndSalt, int processors) {
    return new SaKeys(
        spi,
        Arrays.copyOf(keyAndSalt, SaKeys.KEY_BYTES),
        Arrays.copyOfRange(keyAndSalt, SaKeys.KEY_BYTES, Secrets.DIRECTION_BYTES),
        processors);
  }
}
