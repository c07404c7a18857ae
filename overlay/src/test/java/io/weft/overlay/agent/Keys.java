package io.weft.overlay.agent;

import io.weft.overlay.registry.Blob;
import io.weft.security.custody.CaCustody;
import io.weft.security.identity.CertificateRequest;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.keyring.GossipKeys;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Arrays;
import java.util.TreeMap;

/** Identity keys that are the same in every run, so that a seed gives the same run again. */
final class Keys {
  static final String CLUSTER = "test";
  private static final Instant EPOCH = Instant.ofEpochMilli(VirtualClock.EPOCH_MILLIS);
  static final ClusterCa CA = ClusterCa.create(CLUSTER, EPOCH);

  // Without the optimizing compiler, each elliptic-curve operation takes milliseconds.
  private static final TreeMap<Integer, KeyPair> MADE = new TreeMap<>();
  private static final TreeMap<Integer, CertificateRequest> REQUESTS = new TreeMap<>();
  private static final TreeMap<Integer, NodeIdentity> IDENTITIES = new TreeMap<>();
  private static final TreeMap<NodeId, Blob> WRAPPED_CAS = new TreeMap<>();

  private Keys() {}

  static synchronized KeyPair of(int number) {
    return MADE.computeIfAbsent(number, Keys::make);
  }

  static synchronized CertificateRequest request(int number) {
    return REQUESTS.computeIfAbsent(number, n -> CertificateRequest.create(of(n), "host-" + n));
  }

  /** The host's identity, signed by {@link #CA} when the virtual clock starts. */
  static synchronized NodeIdentity identity(int number) {
    return IDENTITIES.computeIfAbsent(
        number,
        n ->
            NodeIdentity.of(
                of(n).getPrivate(), CA.sign(request(n), "host-" + n, EPOCH), CA.certificate()));
  }

  /** The key of {@link #CA}, encrypted for this host. */
  static synchronized Blob wrappedCa(NodeIdentity host) {
    return WRAPPED_CAS.computeIfAbsent(
        host.id(), _ -> Blob.of(CaCustody.wrap(CA, host.certificate().getPublicKey())));
  }

  private static KeyPair make(int number) {
    try {
      SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
      random.setSeed(("host " + number).getBytes(StandardCharsets.UTF_8));
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"), random);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  static GossipKeys gossip() {
    byte[] secret = new byte[GossipKeys.SECRET_BYTES];
    Arrays.fill(secret, (byte) 9);
    TreeMap<Integer, byte[]> secrets = new TreeMap<>();
    secrets.put(1, secret);
    return GossipKeys.newestSeals(secrets);
  }
}
