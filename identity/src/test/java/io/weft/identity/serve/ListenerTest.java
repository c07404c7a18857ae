package io.weft.identity.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.spiffe.exception.SocketEndpointAddressException;
import io.spiffe.spiffeid.TrustDomain;
import io.spiffe.svid.x509svid.X509Svid;
import io.spiffe.svid.x509svid.X509SvidValidator;
import io.spiffe.workloadapi.DefaultWorkloadApiClient;
import io.spiffe.workloadapi.Watcher;
import io.spiffe.workloadapi.WorkloadApiClient;
import io.spiffe.workloadapi.X509Context;
import io.weft.identity.core.Grants;
import io.weft.overlay.registry.Blob;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.channels.ServerSocketChannel;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The real server on loopback, with java-spiffe as its client. */
@Timeout(120)
class ListenerTest {
  private static final Limits LIMITS = new Limits(2, 3, 50, 3_600_000, 0);

  private final EventLoop loop =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();
  private final Semaphore connections = new Semaphore(LIMITS.connectionsPerHost());

  private final class Server {
    final int port;
    final Listener listener;

    Server(Offer first) {
      ServerSocketChannel socket =
          Listener.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
      port = socket.socket().getLocalPort();
      listener = new Listener(loop, socket, LIMITS, connections);
      offer(first);
    }

    void offer(Offer next) {
      loop.submit(() -> listener.offer(next)).syncUninterruptibly();
    }

    WorkloadApiClient spiffe() throws SocketEndpointAddressException {
      return DefaultWorkloadApiClient.newClient(
          DefaultWorkloadApiClient.ClientOptions.builder()
              .spiffeSocketPath("tcp://127.0.0.1:" + port)
              .build());
    }

    RawClient raw() throws IOException {
      return new RawClient(new Socket(InetAddress.ofLiteral("127.0.0.1"), port));
    }
  }

  @AfterEach
  void stop() {
    loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @Test
  void javaSpiffeFetchesAndValidatesSvidsAndBundles() throws Exception {
    Grants.Svid api = Issued.svid("api");
    try (var client = new Server(Issued.offer(api, Issued.svid("web"))).spiffe()) {
      X509Context context = client.fetchX509Context();
      assertThat(context.getX509Svids())
          .extracting(svid -> svid.getSpiffeId() + " " + svid.getHint())
          .containsExactly("spiffe://test/api api", "spiffe://test/web web");
      X509Svid first = context.getDefaultSvid();
      assertThat(Blob.of(first.getPrivateKey().getEncoded()))
          .isEqualTo(api.credential().privateKey());
      X509SvidValidator.verifyChain(first.getChain(), context.getX509BundleSet());

      var bundle = client.fetchX509Bundles().getBundleForTrustDomain(TrustDomain.parse("test"));
      assertThat(bundle.getX509Authorities())
          .extracting(root -> Blob.of(root.getEncoded()))
          .containsExactly(Issued.CA.certificate());
    }
  }

  @Test
  void javaSpiffeWatchesThroughARenewalUntilTheGrantEnds() throws Exception {
    Grants.Svid before = Issued.svid("web");
    Grants.Svid after = Issued.svid("web");
    Server server = new Server(Issued.offer(before));
    BlockingQueue<X509Context> updates = new LinkedBlockingQueue<>();
    BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();
    try (var client = server.spiffe()) {
      client.watchX509Context(
          new Watcher<>() {
            @Override
            public void onUpdate(X509Context update) {
              updates.add(update);
            }

            @Override
            public void onError(Throwable error) {
              errors.add(error);
            }
          });
      assertThat(leaf(updates.take())).isEqualTo(before.credential().certificate());
      server.offer(Issued.offer(after));
      assertThat(leaf(updates.take())).isEqualTo(after.credential().certificate());
      assertThat(errors).isEmpty();

      // java-spiffe retries after a denial, and so recovers once the grant is back.
      server.offer(Issued.DENIED);
      server.offer(Issued.offer(before));
      assertThat(leaf(updates.take())).isEqualTo(before.credential().certificate());
    }
  }

  @Test
  void javaSpiffeFetchesSeveralFullCertificates() throws Exception {
    List<String> names = IntStream.range(0, 1_000).mapToObj("container-%012d"::formatted).toList();
    var svids = IntStream.range(0, 8).mapToObj(i -> Issued.svid("n" + i, null, names));
    try (var client = new Server(Issued.offer(svids.toArray(Grants.Svid[]::new))).spiffe()) {
      // The client's window updates race with the responses, which exceed the socket's buffer.
      for (int i = 0; i < 100; i++) {
        assertThat(client.fetchX509Context().getX509Svids()).hasSize(8);
      }
    }
  }

  private static Blob leaf(X509Context context) throws Exception {
    return Blob.of(context.getDefaultSvid().getLeaf().getEncoded());
  }

  @Test
  void javaSpiffeSeesTheReasonForADenial() throws Exception {
    try (var client = new Server(Issued.DENIED).spiffe()) {
      assertThatThrownBy(client::fetchX509Context)
          .hasRootCauseMessage("PERMISSION_DENIED: no identity selects it");
      assertThatThrownBy(client::fetchX509Bundles)
          .hasRootCauseMessage("PERMISSION_DENIED: no identity selects it");
    }
  }

  @Test
  void theJwtBundleIsEmptyAndOtherJwtCallsAreUnimplemented() throws Exception {
    try (var client = new Server(Issued.offer(Issued.svid("web"))).spiffe()) {
      String status = "UNIMPLEMENTED: Weft issues only X.509-SVIDs; call FetchX509SVID";
      assertThatThrownBy(() -> client.fetchJwtSvid("audience")).hasRootCauseMessage(status);
      var bundle = client.fetchJwtBundles().getBundleForTrustDomain(TrustDomain.parse("test"));
      assertThat(bundle.getJwtAuthorities()).isEmpty();
      assertThatThrownBy(() -> client.validateJwtSvid("x".repeat(100_000), "audience"))
          .hasRootCauseMessage(status);
      assertThat(client.fetchX509Context().getX509Svids()).hasSize(1);
    }
  }

  @Test
  void connectionsAreBoundedPerNamespaceAndPerHost() throws Exception {
    Server one = new Server(Issued.offer(Issued.svid("one")));
    Server two = new Server(Issued.offer(Issued.svid("two")));
    try (var first = one.raw();
        var second = one.raw();
        var third = one.raw()) {
      assertThat(List.of(first.fetch(), second.fetch(), third.fetch()))
          .containsExactly("spiffe://test/one", "spiffe://test/one", RawClient.CLOSED);
      try (var fourth = two.raw();
          var fifth = two.raw()) {
        assertThat(List.of(fourth.fetch(), fifth.fetch()))
            .containsExactly("spiffe://test/two", RawClient.CLOSED);
      }
    }
    connections.acquire(LIMITS.connectionsPerHost());
    connections.release(LIMITS.connectionsPerHost());
    try (var again = one.raw()) {
      assertThat(again.fetch()).isEqualTo("spiffe://test/one");
    }
  }

  @Test
  void aClientThatDoesNotReadIsDropped() throws Exception {
    try (var client = new Server(Issued.offer(Issued.svid("web"))).raw()) {
      assertThat(client.fetch()).isEqualTo("spiffe://test/web");
      byte[] ping = Wire.frame(Wire.PING, 0, 0, new byte[8]);
      byte[] pings = Wire.join(Collections.nCopies(1_000, ping).toArray(byte[][]::new));
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 10_000; i++) {
                  client.send(pings);
                }
              })
          .isInstanceOf(SocketException.class);
    }
  }
}
