package io.weft.security.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.security.identity.NodeId;
import io.weft.security.tunnel.KeyExchange.Answer;
import io.weft.security.tunnel.KeyExchange.Transcript;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Properties;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The exchange itself, given the randomness of published vectors: NIST's for ML-KEM-768 (the
 * resource names them), and those of RFC 7748, section 6.1, for X25519.
 */
class KnownAnswerTest {
  private static final String ALICE =
      "77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a";
  private static final String ALICE_PUBLIC =
      "8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a";
  private static final String BOB =
      "5dab087e624a8a4b79e17f8b83800ee66f3bb1292618b6fd1c2f8b27ff88e0eb";
  private static final String BOB_PUBLIC =
      "de9edb7d7b7dc1b4d35b61c2ece435373f8343c85b78674dadfc7e146f882b4f";
  private static final String SHARED =
      "4a5d9d5ba4ce2de1728e3bf480350f25e07e21c947d19e3376f09b3c1e161742";

  private final Properties nist = new Properties();

  @BeforeEach
  void read() throws IOException {
    try (InputStream in = KnownAnswerTest.class.getResourceAsStream("ml-kem-768.properties")) {
      nist.load(in);
    }
  }

  @Test
  void anOfferHoldsThePublishedKeys() {
    HybridExchange exchange =
        drawing(ALICE + nist.getProperty("keyGen.d") + nist.getProperty("keyGen.z"));
    assertThat(exchange.offer().share())
        .isEqualTo(hex(ALICE_PUBLIC + nist.getProperty("keyGen.ek")));
  }

  @Test
  void anAnswerHoldsThePublishedCipherTextAndItsKeysComeOfBothSecrets()
      throws GeneralSecurityException {
    String offer = ALICE_PUBLIC + nist.getProperty("encap.ek");
    String share = BOB_PUBLIC + nist.getProperty("encap.c");
    NodeId a = new NodeId("a".repeat(64));
    NodeId b = new NodeId("b".repeat(64));
    Answer answer =
        drawing(BOB + nist.getProperty("encap.m")).answer(hex(offer), new Transcript(a, b, 5, 6));
    assertThat(answer.share()).isEqualTo(hex(share));

    byte[] label = "weft tunnel keys 1".getBytes(StandardCharsets.US_ASCII);
    MessageDigest said = MessageDigest.getInstance("SHA-256");
    said.update(label);
    said.update(hex(a.hex() + b.hex() + "00000000000000050000000000000006" + offer + share));
    byte[] keys =
        KDF.getInstance("HKDF-SHA256")
            .deriveData(
                HKDFParameterSpec.ofExtract()
                    .addSalt(label)
                    .addIKM(hex(nist.getProperty("encap.k") + SHARED))
                    .thenExpand(said.digest(), 72));
    assertThat(keys)
        .startsWith(answer.secrets().toAnswerer())
        .endsWith(answer.secrets().toOfferer());
  }

  private static HybridExchange drawing(String randomness) {
    ByteBuffer rest = ByteBuffer.wrap(hex(randomness));
    return new HybridExchange(
        new SecureRandom() {
          private static final long serialVersionUID = 1L;

          @Override
          public void nextBytes(byte[] bytes) {
            rest.get(bytes);
          }
        });
  }

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text);
  }
}
