package io.weft.identity.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2Error;
import io.weft.identity.serve.Wire.Frame;
import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The pipeline of one connection, in virtual time. */
class ConnectionTest {
  private static final Offer.Granted WEB = Issued.offer(Issued.svid("web"));
  private static final String GRPC = "application/grpc";
  private static final byte[] END = Wire.frame(Wire.DATA, Wire.END_STREAM, 1, new byte[5]);

  /** Like a real event loop, and unlike its superclass, it runs no task inside another's write. */
  private static final class SerialChannel extends EmbeddedChannel {
    private boolean running;

    @Override
    public void runPendingTasks() {
      if (!running) {
        running = true;
        super.runPendingTasks();
        super.runPendingTasks(); // those that timers have queued
        running = false;
      }
    }
  }

  private static final class Server {
    final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(false);
    final EmbeddedChannel channel = new SerialChannel();
    final Wire wire = new Wire();
    final Connection connection;
    Offer offer;

    Server(Offer first) {
      offer = first;
      channel.freezeTime();
      channel.config().setAllocator(memory);
      connection = new Connection(channel, Limits.DEFAULT, () -> offer);
    }

    List<Frame> send(byte[]... parts) throws IOException {
      if (channel.isOpen()) {
        channel.writeInbound(memory.heapBuffer().writeBytes(Wire.join(parts)));
      }
      return output();
    }

    List<Frame> offer(Offer next) throws IOException {
      offer = next;
      connection.push();
      return output();
    }

    List<Frame> pass(long millis) throws IOException {
      channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
      return output();
    }

    List<Frame> output() throws IOException {
      channel.runPendingTasks();
      var bytes = new ByteArrayOutputStream();
      while (channel.readOutbound() instanceof ByteBuf part) {
        bytes.writeBytes(ByteBufUtil.getBytes(part));
        part.release();
      }
      var in = new ByteArrayInputStream(bytes.toByteArray());
      List<Frame> frames = new ArrayList<>();
      for (Frame frame = wire.read(in); frame != null; frame = wire.read(in)) {
        frames.add(frame);
      }
      return frames;
    }
  }

  private static List<String> outcomes(List<Frame> frames) throws IOException {
    List<String> outcomes = new ArrayList<>();
    for (Frame frame : frames) {
      outcomes.add(frame.outcome());
    }
    outcomes.removeIf(String::isEmpty);
    return outcomes;
  }

  private static List<String> outcomesOf(byte[]... parts) throws IOException {
    return outcomes(new Server(WEB).send(Wire.preface(), Wire.join(parts)));
  }

  @Test
  void theSecurityHeaderIsRequired() throws IOException {
    String path = Connection.FETCH_SVIDS;
    String refusal = "3 send the header 'workload.spiffe.io: true'";
    assertThat(outcomesOf(Wire.request(1, path, GRPC, "te", "trailers"), END))
        .containsExactly(refusal);
    assertThat(outcomesOf(Wire.request(1, path, GRPC, "workload.spiffe.io", "TRUE"), END))
        .containsExactly(refusal);
    assertThat(outcomesOf(Wire.fetch(1))).containsExactly("spiffe://test/web");
  }

  @Test
  void otherProtocolsGetNothing() throws IOException {
    byte[] plain =
        Wire.request(1, Connection.FETCH_SVIDS, "text/plain", "workload.spiffe.io", "true");
    assertThat(new Server(WEB).send(Wire.preface(), plain, END))
        .noneMatch(frame -> frame.type() == Wire.DATA)
        .anyMatch(frame -> frame.header(":status").equals("415"));
    Server server = new Server(WEB);
    assertThat(outcomes(server.send(Wire.ascii("GET / HTTP/1.1\r\nHost: a\r\n\r\n")))).isEmpty();
    assertThat(server.channel.isOpen()).isFalse();
  }

  @Test
  void aCallWaitsForLateLabelsAndEndsWithItsGrant() throws IOException {
    Server server = new Server(Issued.DENIED);
    assertThat(outcomes(server.send(Wire.preface(), Wire.fetch(1)))).isEmpty();
    assertThat(outcomes(server.pass(2_999))).isEmpty();
    assertThat(outcomes(server.offer(WEB))).containsExactly("spiffe://test/web");
    assertThat(server.offer(WEB)).isEmpty();
    assertThat(server.pass(86_400_000)).isEmpty();
    assertThat(outcomes(server.offer(Issued.DENIED))).containsExactly("7 no identity selects it");
    assertThat(server.offer(WEB)).isEmpty();
  }

  @Test
  void theWaitEndsWithTheLatestReason() throws IOException {
    Server server = new Server(Issued.DENIED);
    server.send(Wire.preface(), Wire.fetch(1));
    assertThat(server.offer(new Offer.Refused(Status.UNAVAILABLE, "100% é\n"))).isEmpty();
    assertThat(outcomes(server.pass(3_000))).containsExactly("14 100%25 %C3%A9%0A");
  }

  @Test
  void aConnectionWithoutCallsIsClosedDespitePings() throws IOException {
    Server silent = new Server(WEB);
    silent.pass(30_000);
    assertThat(silent.channel.isOpen()).isFalse();

    Server server = new Server(WEB);
    server.send(Wire.preface(), Wire.begin(1));
    assertThat(outcomes(server.pass(3_000))).singleElement().asString().contains("did not end");
    server.pass(29_000);
    assertThat(server.send(Wire.frame(Wire.PING, 0, 0, new byte[8]))).hasSize(1);
    server.pass(1_000);
    assertThat(server.channel.isOpen()).isFalse();
  }

  @Test
  void streamsAreBoundedBeforeTheClientAcknowledgesTheSettings() throws IOException {
    Server server = new Server(WEB);
    List<Frame> frames = server.send(Wire.preface());
    for (int stream = 1; stream < 4 * Connection.MAX_STREAMS; stream += 2) {
      frames.addAll(server.send(Wire.fetch(stream)));
    }
    assertThat(outcomes(frames)).hasSize(Connection.MAX_STREAMS);
  }

  @Test
  void headersAndRequestsAreBounded() throws IOException {
    byte[] large = new byte[Connection.MAX_REQUEST_BYTES];
    assertThat(outcomesOf(Wire.begin(1), Wire.frame(Wire.DATA, 0, 1, large), END))
        .containsExactly("8 the request is too large; send an empty one");
    String type = GRPC + "+" + "x".repeat(Connection.MAX_HEADER_BYTES);
    byte[] request = Wire.request(1, Connection.FETCH_SVIDS, type, "workload.spiffe.io", "true");
    assertThat(new Server(WEB).send(Wire.preface(), request, END))
        .noneMatch(frame -> frame.type() == Wire.DATA)
        .anyMatch(frame -> frame.header(":status").equals("431"));
  }

  @Test
  void aClientThatFallsBehindIsDisconnectedButNotCancelled() throws IOException {
    for (Offer next : List.of(Issued.DENIED, Issued.offer(Issued.svid("web")))) {
      Server server = new Server(WEB);
      byte[] noWindow = Wire.frame(Wire.SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 0});
      assertThat(outcomes(server.send(Wire.preface(), noWindow, Wire.fetch(1)))).isEmpty();
      assertThat(server.offer(next))
          .extracting(Frame::type)
          .doesNotContain(Wire.RST_STREAM, Wire.DATA);
      assertThat(server.channel.isOpen()).isFalse();
    }
  }

  /** Whatever arrives, a refused client gets no data, and nothing outlives the connection. */
  @PropertyTest(tries = 2_000)
  void mutatedInputLeaksNothing(Inputs inputs) throws IOException {
    Random random = new Random(inputs.get("seed", Gen.seeds()));
    boolean granted = inputs.get("granted", Gen.booleans());
    byte[] bytes = mutatedSession(random);
    Server server = new Server(granted ? WEB : Issued.DENIED);
    List<Frame> frames = new ArrayList<>();
    for (int from = 0, to; from < bytes.length; from = to) {
      to = Math.min(bytes.length, from + 1 + random.nextInt(200));
      frames.addAll(server.send(Arrays.copyOfRange(bytes, from, to)));
      frames.addAll(server.pass(random.nextInt(1_500)));
    }
    frames.addAll(server.offer(Issued.DENIED));
    frames.addAll(server.pass(3_000));
    frames.addAll(server.pass(30_000));

    assertThat(frames).noneMatch(frame -> !granted && frame.type() == Wire.DATA);
    assertThat(frames)
        .as("an exception in a handler becomes INTERNAL_ERROR")
        .noneMatch(frame ->
            frame.type() == Wire.GOAWAY
                && frame.payload().getInt(4) == Http2Error.INTERNAL_ERROR.code());
    assertThat(server.channel.isOpen()).isFalse();
    server.channel.checkException();
    assertThat(server.memory.metric().usedHeapMemory()).isZero();
  }

  /** Reorders, repeats and corrupts valid frames. Most keep their lengths, to get past framing. */
  private static byte[] mutatedSession(Random random) {
    ByteBuf session = Unpooled.buffer().writeBytes(Wire.preface());
    for (int i = 0, stream = 1; i < 12; i++) {
      byte[] noise = new byte[random.nextInt(10)];
      random.nextBytes(noise);
      int old = 1 + 2 * random.nextInt(stream / 2 + 1);
      byte[] frame =
          switch (random.nextInt(12)) {
            case 0, 1, 2, 3 -> Wire.fetch(stream += 2);
            case 4 -> Wire.begin(stream += 2);
            case 5 -> Wire.request(stream += 2, "/other", GRPC, "workload.spiffe.io", "true");
            case 6 -> Wire.frame(Wire.DATA, random.nextInt(2), old, noise);
            case 7 -> Wire.frame(Wire.RST_STREAM, 0, old, new byte[4]);
            case 8 -> Wire.frame(Wire.HEADERS, Wire.END_HEADERS | Wire.END_STREAM, old);
            case 9 -> Wire.frame(Wire.SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, (byte) i});
            case 10 -> Wire.frame(Wire.WINDOW_UPDATE, 0, old, new byte[] {0, 0, 1, 0});
            default -> Wire.frame(random.nextInt(11), random.nextInt(64), old - i % 2, noise);
          };
      if (random.nextInt(6) == 0) {
        frame[random.nextInt(frame.length)] ^= (byte) (1 << random.nextInt(8));
      }
      session.writeBytes(frame);
    }
    return ByteBufUtil.getBytes(session);
  }
}
