package io.weft.gossip.embed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.weft.gossip.Request;
import io.weft.gossip.RequestException.Reason;
import io.weft.gossip.embed.RequestCore.Failure;
import io.weft.gossip.embed.RequestCore.Outcome;
import io.weft.gossip.embed.RequestCore.Response;
import io.weft.gossip.wire.proto.RequestFrame;
import io.weft.gossip.wire.proto.RequestPart;
import io.weft.security.identity.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Two cores on a link whose frames move only when the test says so. */
class RequestCoreTest {
  private static final NodeId PEER = new NodeId("02".repeat(NodeId.BYTES));
  private static final long LINK = 2;
  private static final long TIMEOUT_NANOS = 1_000_000_000;
  private static final byte[] LARGEST = new byte[Request.MAX_PAYLOAD_BYTES];

  private static final class Side implements RequestCore.Effects {
    final RequestCore core = new RequestCore(this);
    final Deque<byte[]> sent = new ArrayDeque<>();
    final List<String> log = new ArrayList<>();
    long now;

    @Override
    public boolean connect(NodeId peer) {
      return true;
    }

    @Override
    public void send(long linkId, byte[] frame) {
      sent.add(frame);
    }

    @Override
    public void close(long linkId) {
      log.add("close");
    }

    @Override
    public void dropped(String cause) {
      log.add(cause);
    }

    @Override
    public void retired(long linkId) {
      log.add("retired");
    }

    boolean deliverTo(Side other) {
      core.flush(now);
      boolean any = !sent.isEmpty();
      while (!sent.isEmpty()) {
        other.core.receive(0, LINK, sent.removeFirst());
      }
      return any;
    }
  }

  private final Side client = new Side();
  private final Side server = new Side();
  private final List<Integer> deliveredSizes = new ArrayList<>();
  private final List<RequestCore.Inbound> unanswered = new ArrayList<>();
  private final List<Outcome> outcomes = new ArrayList<>();

  @BeforeEach
  void exchangeHellos() {
    for (Side side : List.of(client, server)) {
      side.core.opened(LINK, PEER);
      side.core.activate(LINK);
    }
    request(new byte[0]);
    settle();
    assertFailed(Reason.NO_HANDLER, false);
    server.core.handle(
        "work",
        (request, inbound) ->
            deliveredSizes.add(request.payload().length) && unanswered.add(inbound));
  }

  private void request(byte[] payload) {
    client.core.request(0, PEER, "work", payload, 1_000, outcomes::add);
    client.core.flush(0);
  }

  private void settle() {
    while (client.deliverTo(server) || server.deliverTo(client)) {}
  }

  private void assertFailed(Reason reason, boolean mayHaveBeenDelivered) {
    assertThat(outcomes)
        .isNotEmpty()
        .allMatch(o ->
            o instanceof Failure f
                && f.reason() == reason
                && f.mayHaveBeenDelivered() == mayHaveBeenDelivered);
    outcomes.clear();
  }

  @Test
  void largePayloadsOccupyOnlyAWindowAndSmallOnesPassThem() {
    request(LARGEST);
    request(LARGEST);
    request(new byte[1]);
    assertThat(client.sent.stream().mapToInt(frame -> frame.length).sum())
        .isLessThan(RequestStream.WINDOW_BYTES + 2 * RequestStream.CHUNK_BYTES);
    settle();
    assertThat(deliveredSizes).containsExactly(1, LARGEST.length, LARGEST.length);
  }

  @Test
  void partlySentRequestIsWithdrawnAtItsTimeout() {
    request(LARGEST);
    client.core.runDue(TIMEOUT_NANOS);
    assertFailed(Reason.TIMEOUT, false);
    request(new byte[300_000]);
    settle();
    assertThat(deliveredSizes).containsExactly(300_000);
  }

  @Test
  void bothSidesLimitOpenRequestsUntilTheyTimeOut() {
    for (int i = 0; i <= RequestCore.MAX_OPEN; i++) {
      request(new byte[0]);
    }
    assertFailed(Reason.OVERLOADED, false);
    settle();
    client.core.runDue(TIMEOUT_NANOS);
    assertFailed(Reason.TIMEOUT, true);
    request(new byte[1]);
    settle();
    assertFailed(Reason.OVERLOADED, false);
    server.core.runDue(TIMEOUT_NANOS);
    request(new byte[2]);
    settle();
    assertThat(deliveredSizes).hasSize(RequestCore.MAX_OPEN + 1).endsWith(0, 2);
  }

  @Test
  void openBytesAreLimited() {
    for (int i = 0; i <= RequestCore.MAX_OPEN_BYTES / LARGEST.length; i++) {
      request(LARGEST);
    }
    assertThat(outcomes).hasSize(1);
    assertFailed(Reason.OVERLOADED, false);
  }

  @Test
  void queuedResponseIsDiscardedAtItsTimeout() {
    request(new byte[0]);
    settle();
    server.core.respond(unanswered.getFirst(), new Response(LARGEST));
    server.core.flush(0);
    server.now = TIMEOUT_NANOS;
    settle();
    assertThat(outcomes).isEmpty();
  }

  @Test
  void drainingLinkClosesAfterItsLastResponse() {
    request(new byte[0]);
    settle();
    client.core.drain(LINK);
    server.core.drain(LINK);
    settle();
    assertThat(List.of(client.log, server.log)).allMatch(List::isEmpty);
    server.core.respond(unanswered.getFirst(), new Response(LARGEST));
    settle();
    assertThat(outcomes).singleElement().isInstanceOf(Response.class);
    assertThat(List.of(client.log, server.log)).containsOnly(List.of("close"));
  }

  @Test
  void requestInFlightSurvivesThePeerRetiringTheLink() {
    request(new byte[0]);
    server.core.drain(LINK);
    server.core.flush(0);
    settle();
    request(new byte[1]); // waits for another link
    server.core.respond(unanswered.getFirst(), new Response(new byte[0]));
    settle();
    assertThat(outcomes).singleElement().isInstanceOf(Response.class);
    assertThat(deliveredSizes).containsExactly(0);
    assertThat(client.log).containsExactly("retired", "close");
    assertThat(server.log).containsExactly("close");
  }

  static Stream<byte[]> invalidFrames() {
    return Stream.of(
        new byte[] {-1},
        RequestFrame.newBuilder().setCredit(1 << 20).build().toByteArray(),
        chunk(LARGEST.length + 1, 0),
        chunk(-1, 0),
        chunk(100, 50),
        chunk(1, 0));
  }

  private static byte[] chunk(int size, int offset) {
    var part =
        RequestPart.newBuilder()
            .setSize(size)
            .setOffset(offset)
            .setData(ByteString.copyFromUtf8("ab"));
    return RequestFrame.newBuilder().addParts(part).build().toByteArray();
  }

  @ParameterizedTest
  @MethodSource("invalidFrames")
  void invalidFrameClosesTheLink(byte[] frame) {
    request(new byte[0]);
    client.core.receive(0, LINK, frame);
    assertThat(client.log).containsExactly("MALFORMED_REQUEST", "close");
    assertFailed(Reason.LINK_LOST, true);
  }
}
