package io.weft.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.SslContext;
import io.weft.security.identity.CertificateRequest;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.KeyPairs;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.testing.ModelStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract of {@link SecureStream}, for TLS and for the simulator's model of it. */
class SecureStreamTest {
  private static final byte[] NOTHING = new byte[0];
  private final ClusterCa ca = ClusterCa.create("test", Instant.now());
  private final NodeIdentity alice = identity(ca);
  private final NodeIdentity bob = identity(ca);

  private record Pair(SecureStream client, SecureStream server) {
    Pair connected() throws IOException {
      server.unwrap(client.wrap(NOTHING));
      client.unwrap(server.wrap(NOTHING));
      assertThat(server.peer()).isNull();
      server.unwrap(client.wrap(NOTHING));
      return this;
    }
  }

  private static NodeIdentity identity(ClusterCa ca) {
    KeyPair keys = KeyPairs.generate();
    return NodeIdentity.of(
        keys.getPrivate(),
        ca.sign(CertificateRequest.create(keys, "host"), "host", Instant.now()),
        ca.certificate());
  }

  private Pair pair(boolean tls, NodeIdentity client) {
    return tls
        ? tls(TlsContexts.client(client, PeerCheck.NONE), PeerCheck.NONE)
        : new Pair(new ModelStream(client, true), new ModelStream(bob, false));
  }

  private Pair tls(SslContext client, PeerCheck check) {
    return new Pair(new TlsStream(client), new TlsStream(TlsContexts.server(bob, check)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void authenticatesBothEndsAndDetectsLoss(boolean tls) throws IOException {
    Pair pair = pair(tls, alice).connected();
    assertThat(pair.client.peer()).isEqualTo(bob.id());
    assertThat(pair.server.peer()).isEqualTo(alice.id());
    byte[] message = new byte[100_000];
    new Random(1).nextBytes(message);
    assertThat(pair.server.unwrap(pair.client.wrap(message))).isEqualTo(message);
    assertThat(pair.client.unwrap(pair.server.wrap(message))).isEqualTo(message);

    pair.client.wrap(message);
    byte[] afterGap = pair.client.wrap(message);
    assertThatThrownBy(() -> pair.server.unwrap(afterGap)).isInstanceOf(IOException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void refusesAnotherCaAndGarbage(boolean tls) {
    Pair strangers = pair(tls, identity(ClusterCa.create("test", Instant.now())));
    assertThatThrownBy(strangers::connected).isInstanceOf(IOException.class);
    assertThatThrownBy(() ->
            pair(tls, alice)
                .server
                .unwrap("not a record".repeat(3_000).getBytes(StandardCharsets.US_ASCII)))
        .isInstanceOf(IOException.class);
  }

  @Test
  void refusesAnonymousAndRevokedClients() {
    Pair anonymous = tls(TlsContexts.anonymous(alice, PeerCheck.NONE), PeerCheck.NONE);
    Pair revoked = tls(TlsContexts.client(alice, PeerCheck.NONE), alice.id()::equals);
    assertThatThrownBy(anonymous::connected).isInstanceOf(IOException.class);
    assertThatThrownBy(revoked::connected).isInstanceOf(IOException.class);
  }

  @Test
  void aRelayCanNeitherReadNorAlterRecords() throws IOException {
    Pair pair = pair(true, alice).connected();
    byte[] record = pair.client.wrap("tunnel secret".getBytes(StandardCharsets.US_ASCII));
    assertThat(new String(record, StandardCharsets.ISO_8859_1)).doesNotContain("secret");
    record[record.length / 2] ^= 1;
    assertThatThrownBy(() -> pair.server.unwrap(record)).isInstanceOf(IOException.class);
  }
}
