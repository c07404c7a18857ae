package io.weft.simulator.fleet.model;

import io.weft.overlay.agent.keys.CaController;
import io.weft.security.custody.CaCustody;
import io.weft.security.identity.CertificateRequest;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.InvalidRequestException;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.identity.Pem;
import io.weft.security.keyring.GossipKeys;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Cached keys and certificates of simulated hosts. Host keys are identical in every JVM. Signatures
 * are randomized, so certificates are chosen for a fixed length to keep runs deterministic.
 */
public final class Identities {
  static final String CLUSTER = "sim";

  /** The Unix time at which a run starts. */
  static final long EPOCH_MILLIS = 1_800_000_000_000L;

  /** The most common length of a DER-encoded P-256 ECDSA signature. */
  private static final int SIGNATURE_BYTES = 71;

  private static final int SERIAL_BYTES = 16;
  private static final int MAX_TRIES = 10_000;

  /** A host's credentials; each disk wipe gets new ones. */
  @SuppressWarnings("ArrayRecordComponent")
  public // never compared
  record Made(NodeIdentity identity, byte[] request) {
    @Override
    public byte[] request() {
      return request.clone();
    }

    /** A copy with the certificates that a join returned, which may be those of a later CA. */
    Made certified(byte[] own, byte[] ca) {
      try {
        return new Made(
            new NodeIdentity(
                identity.id(),
                identity.name(),
                ClusterCa.clusterOf(Pem.certificate(ca)),
                identity.privateKey(),
                Pem.certificate(own),
                Pem.certificate(ca),
                null),
            request);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("cannot decode a locally issued certificate", e);
      }
    }
  }

  private static final Map<String, Made> MADE = new TreeMap<>();
  private static final ClusterCa CA = makeCa(CLUSTER);

  private Identities() {}

  static ClusterCa ca() {
    return CA;
  }

  /** The CA's key, wrapped for the first voter. */
  static byte[] wrappedFor(NodeIdentity founder) {
    return CaCustody.wrap(CA, founder.certificate().getPublicKey());
  }

  public static synchronized Made of(String name, int number, int wipes) {
    return MADE.computeIfAbsent(name + "/" + number + "/" + wipes, key -> make(name, key));
  }

  private static Made make(String name, String key) {
    KeyPair keys = keys("host " + key);
    byte[] request = CertificateRequest.create(keys, name).encoded();
    try {
      X509Certificate certificate =
          CA.sign(CertificateRequest.parse(request), name, Instant.ofEpochMilli(EPOCH_MILLIS));
      return new Made(NodeIdentity.of(keys.getPrivate(), certificate, CA.certificate()), request);
    } catch (InvalidRequestException e) {
      throw new IllegalStateException("a locally created request was rejected", e);
    }
  }

  private static KeyPair keys(String seed) {
    try {
      SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
      random.setSeed(("weft simulator " + seed).getBytes(StandardCharsets.UTF_8));
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"), random);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no P-256", e);
    }
  }

  static ClusterCa makeCa(String cluster) {
    return ofUsualLength(() -> ClusterCa.create(cluster, Instant.ofEpochMilli(EPOCH_MILLIS)))
        .findFirst()
        .orElseThrow();
  }

  static ClusterCa successor(ClusterCa current, Instant now) {
    return ofUsualLength(() -> ClusterCa.successor(current.certificate(), now))
        .filter(next ->
            current.vouch(CaController.endorsement(next.certificate())).length == SIGNATURE_BYTES)
        .findFirst()
        .orElseThrow();
  }

  static Stream<ClusterCa> ofUsualLength(Supplier<ClusterCa> generator) {
    return Stream.generate(generator)
        .limit(MAX_TRIES)
        .filter(ca -> ca.certificate().getSignature().length == SIGNATURE_BYTES)
        .filter(ca -> ca.certificate().getSerialNumber().toByteArray().length == SERIAL_BYTES);
  }

  static GossipKeys gossipKeys() {
    byte[] secret = new byte[GossipKeys.SECRET_BYTES];
    Arrays.fill(secret, (byte) 9);
    TreeMap<Integer, byte[]> secrets = new TreeMap<>();
    secrets.put(1, secret);
    return GossipKeys.newestSeals(secrets);
  }
}
