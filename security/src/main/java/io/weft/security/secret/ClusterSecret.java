package io.weft.security.secret;

import io.weft.security.PublicApi;
import io.weft.security.identity.CertificateRequest;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.Hkdf;
import io.weft.security.identity.KeyPairs;
import io.weft.security.identity.Names;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.keyring.GossipKeys;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.TreeMap;

/**
 * A cluster's name and shared secret. HKDF (RFC 5869) derives the gossip key, a CA, and a key pair
 * for each member name, so a member keeps its identity across restarts without storage.
 *
 * <p>Anyone with the secret can impersonate any member. To prevent that, use individual keys and a
 * managed {@link ClusterCa}.
 */
@PublicApi
public final class ClusterSecret {
  /** Length in bytes of the secret. */
  public static final int BYTES = 32;

  private static final byte[] SALT = "weft cluster secret 1".getBytes(StandardCharsets.US_ASCII);

  /**
   * The only gossip key epoch. There is no rotation, since a different secret is a different
   * cluster.
   */
  private static final int EPOCH = 0;

  private final String cluster;
  private final byte[] secret;

  private ClusterSecret(String cluster, byte[] secret) {
    this.cluster = Names.check("cluster name", cluster);
    this.secret = secret.clone();
  }

  /**
   * Generates a random secret.
   *
   * @throws IllegalArgumentException if the cluster name is invalid
   */
  public static ClusterSecret generate(String cluster) {
    byte[] secret = new byte[BYTES];
    new SecureRandom().nextBytes(secret);
    return new ClusterSecret(cluster, secret);
  }

  /**
   * Parses the output of {@link #format}: the name, a colon and 64 hexadecimal digits.
   *
   * @throws IllegalArgumentException if it is malformed; the message never contains the secret
   */
  public static ClusterSecret parse(String text) {
    int colon = text.lastIndexOf(':');
    byte[] secret;
    try {
      secret = HexFormat.of().parseHex(text.substring(colon + 1).strip());
    } catch (IllegalArgumentException e) {
      secret = new byte[0]; // omit the cause, which quotes the input
    }
    if (colon < 0 || secret.length != BYTES) {
      throw new IllegalArgumentException(
          "not a cluster secret: expected the cluster name, a colon and "
              + 2 * BYTES
              + " hexadecimal digits, as returned by ClusterSecret.generate(NAME).format()");
    }
    return new ClusterSecret(text.substring(0, colon), secret);
  }

  /** Returns the text form, which contains the secret. */
  public String format() {
    return cluster + ":" + HexFormat.of().formatHex(secret);
  }

  /** The cluster's name. */
  public String cluster() {
    return cluster;
  }

  /** Derives the datagram encryption key. */
  public GossipKeys gossipKeys() {
    TreeMap<Integer, byte[]> secrets = new TreeMap<>();
    secrets.put(EPOCH, derive("gossip", "", GossipKeys.SECRET_BYTES));
    return new GossipKeys(secrets, EPOCH);
  }

  /**
   * Derives a member's identity. A name always yields the same key.
   *
   * @param now the issue time; the certificate lasts for {@link ClusterCa#NODE_VALIDITY}
   * @throws IllegalArgumentException if the name is invalid
   */
  public NodeIdentity identity(String name, Instant now) {
    Names.check("member name", name);
    ClusterCa ca = ClusterCa.derived(cluster, keyPair("ca", ""));
    KeyPair keys = keyPair("member", name);
    return NodeIdentity.of(
        keys.getPrivate(),
        ca.sign(CertificateRequest.create(keys, name), name, now),
        ca.certificate());
  }

  private KeyPair keyPair(String purpose, String name) {
    return KeyPairs.derive(derive(purpose, name, KeyPairs.SEED_BYTES));
  }

  /** No component contains a zero byte, so the HKDF info is unambiguous. */
  private byte[] derive(String purpose, String name, int bytes) {
    byte[] info = (purpose + "\0" + cluster + "\0" + name).getBytes(StandardCharsets.UTF_8);
    return Hkdf.derive(secret, SALT, info, bytes);
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return "ClusterSecret[" + cluster + "]";
  }
}
