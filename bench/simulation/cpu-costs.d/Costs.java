import io.weft.gossip.PeerAddress;
import io.weft.gossip.signing.IdentitySigner;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.TransportListener;
import io.weft.gossip.transport.netty.NettyTransport;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.secret.ClusterSecret;
import io.weft.security.tls.PeerCheck;
import io.weft.security.tunnel.HybridExchange;
import io.weft.security.tunnel.KeyExchange;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogManager;

/**
 * For bench/simulation/cpu-costs: the CPU time of all threads, per operation and host. The JIT
 * compilers count, unless the argument is {@code --without-jit}.
 */
final class Costs {
  private static final int SAMPLES = 30;
  private static final int ENDS = 2;
  private static final int WARM_UP = 500;
  private static final Semaphore EVENTS = new Semaphore(0);

  private static boolean withoutJit;

  private interface Operation {
    void run(int number) throws Exception;
  }

  public static void main(String[] args) throws Exception {
    LogManager.getLogManager().reset();
    withoutJit = List.of(args).contains("--without-jit");
    ClusterSecret secret = ClusterSecret.generate("bench");
    NodeIdentity a = secret.identity("a", Instant.now());
    NodeIdentity b = secret.identity("b", Instant.now());
    IdentitySigner signer = new IdentitySigner(a);
    byte[] payload = new byte[200];
    measure("signature", _ -> signer.own().verifies(payload, signer.sign(payload)));

    KeyExchange exchange = new HybridExchange();
    measure(
        "key exchange",
        number -> {
          var transcript = new KeyExchange.Transcript(a.id(), b.id(), 1, number);
          KeyExchange.Offer offer = exchange.offer();
          offer.complete(exchange.answer(offer.share(), transcript).share(), transcript);
        });

    try (NettyTransport near = transport(a);
        NettyTransport far = transport(b)) {
      measure(
          "handshake",
          number -> {
            near.close(2L * number);
            near.dial(2L * number + 2, far.localAddress(), b.id());
            await(2);
          });
      measure(
          "message",
          _ -> {
            near.send(2L * (WARM_UP + SAMPLES), Channel.GOSSIP, payload);
            await(1);
          });
      measure(
          "datagram",
          _ -> {
            near.sendDatagram(far.localAddress(), payload);
            await(1);
          });
    }
  }

  private static NettyTransport transport(NodeIdentity identity) {
    var transport =
        new NettyTransport(
            new PeerAddress(InetAddress.getLoopbackAddress(), 0), identity, PeerCheck.NONE);
    Set<String> awaited = Set.of("dialed", "accepted", "message", "datagram");
    transport.start(
        (TransportListener)
            Proxy.newProxyInstance(
                Costs.class.getClassLoader(),
                new Class<?>[] {TransportListener.class},
                (_, method, _) -> {
                  EVENTS.release(awaited.contains(method.getName()) ? 1 : 0);
                  return null;
                }));
    return transport;
  }

  private static void await(int events) throws InterruptedException {
    if (!EVENTS.tryAcquire(events, 20, TimeUnit.SECONDS)) {
      throw new IllegalStateException("no response on loopback");
    }
  }

  private static void measure(String name, Operation operation) throws Exception {
    operation.run(0); // loads classes, which an agent has in its AOT cache
    long cold = micros(operation, 1, 1 + SAMPLES);
    micros(operation, 1 + SAMPLES, WARM_UP / 2);
    long warm = micros(operation, WARM_UP / 2, WARM_UP + SAMPLES);
    System.out.printf("%s: cold %d us, warm %d us%n", name, cold / ENDS, warm / ENDS);
  }

  private static long micros(Operation operation, int from, int to) throws Exception {
    long before = cpuNanos();
    for (int number = from; number < to; number++) {
      operation.run(number);
    }
    return (cpuNanos() - before) / 1_000 / (to - from);
  }

  private static long cpuNanos() throws IOException {
    long sum = 0;
    for (File task : new File("/proc/self/task").listFiles()) {
      Path thread = task.toPath();
      if (!withoutJit || !Files.readString(thread.resolve("comm")).contains(" Compiler")) {
        sum += Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ")[0]);
      }
    }
    return sum;
  }
}
