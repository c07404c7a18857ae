package io.weft.security.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyPair;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class PairwiseMacTest {
  private final ClusterCa ca = ClusterCa.create("test", Instant.now());
  private final NodeIdentity a = identity();
  private final NodeIdentity b = identity();
  private final NodeIdentity c = identity();

  private NodeIdentity identity() {
    KeyPair keys = KeyPairs.generate();
    return NodeIdentity.of(
        keys.getPrivate(),
        ca.sign(CertificateRequest.create(keys, "host"), "host", Instant.now()),
        ca.certificate());
  }

  private static PairwiseMac mac(NodeIdentity own, NodeIdentity peer)
      throws GeneralSecurityException {
    return new PairwiseMac(own, peer.id(), peer.certificate().getPublicKey().getEncoded());
  }

  @Test
  void aTagHoldsForOneMessageOnePairAndOneDirection() throws GeneralSecurityException {
    byte[] message = {1};
    byte[] tag = mac(a, b).tag(message);

    assertThat(mac(b, a).verifies(message, tag)).isTrue();
    assertThat(mac(b, a).verifies(new byte[] {2}, tag)).isFalse();
    assertThat(mac(a, b).verifies(message, tag)).isFalse();
    assertThat(mac(c, a).verifies(message, tag)).isFalse();
  }

  @Test
  void anotherHostsKeyIsRefused() {
    assertThatThrownBy(
            () -> new PairwiseMac(a, b.id(), c.certificate().getPublicKey().getEncoded()))
        .isInstanceOf(InvalidKeyException.class);
  }
}
