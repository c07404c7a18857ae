package io.weft.security.keyring;

import io.weft.security.PublicApi;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The cluster's shared gossip secrets. A lossless rotation distributes a new key, switches
 * encryption to it, and then removes the old one.
 *
 * @param secrets 32 bytes for each of 1 to {@link #MAX_EPOCHS} accepted epochs
 * @param sealEpoch the epoch used for encryption
 * @param revision the registry log index of the last change; 0 for the initial keyring
 */
@PublicApi
public record GossipKeys(SortedMap<Integer, byte[]> secrets, int sealEpoch, long revision) {
  /** Length in bytes of a secret. */
  public static final int SECRET_BYTES = 32;

  /**
   * The maximum number of accepted epochs: the active one, the previous or next one, and a spare.
   */
  public static final int MAX_EPOCHS = 3;

  /**
   * Copies and validates the secrets.
   *
   * @throws IllegalArgumentException if their number or length is wrong, an epoch or the revision
   *     is negative, or the active epoch is missing
   */
  public GossipKeys {
    if (secrets.isEmpty() || secrets.size() > MAX_EPOCHS) {
      throw new IllegalArgumentException(
          "a gossip keyring must have 1 to " + MAX_EPOCHS + " epochs, not " + secrets.size());
    }
    TreeMap<Integer, byte[]> copy = new TreeMap<>();
    secrets.forEach((epoch, secret) -> {
      if (epoch < 0) {
        throw new IllegalArgumentException("key epoch must not be negative: " + epoch);
      }
      if (secret.length != SECRET_BYTES) {
        throw new IllegalArgumentException(
            "a gossip key has " + SECRET_BYTES + " bytes, not " + secret.length);
      }
      copy.put(epoch, secret.clone());
    });
    if (!copy.containsKey(sealEpoch)) {
      throw new IllegalArgumentException(
          "there is no key of epoch " + sealEpoch + " to encrypt with");
    }
    if (revision < 0) {
      throw new IllegalArgumentException("revision must not be negative: " + revision);
    }
    secrets = copy;
  }

  /** Creates keys with revision 0, meaning initial or unknown. */
  public GossipKeys(SortedMap<Integer, byte[]> secrets, int sealEpoch) {
    this(secrets, sealEpoch, 0);
  }

  /** Creates keys that encrypt with the newest secret. */
  public static GossipKeys newestSeals(SortedMap<Integer, byte[]> secrets) {
    if (secrets.isEmpty()) {
      throw new IllegalArgumentException("the gossip keyring is empty");
    }
    return new GossipKeys(secrets, secrets.lastKey());
  }

  /** Generates a secret. */
  public static byte[] newSecret() {
    byte[] secret = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(secret);
    return secret;
  }

  /** Returns a deep copy of the secrets. */
  @Override
  public SortedMap<Integer, byte[]> secrets() {
    TreeMap<Integer, byte[]> copy = new TreeMap<>();
    secrets.forEach((epoch, secret) -> copy.put(epoch, secret.clone()));
    return copy;
  }

  /** Whether a key of this epoch is accepted. */
  public boolean has(int epoch) {
    return secrets.containsKey(epoch);
  }

  /** Returns a copy that also accepts this secret. */
  public GossipKeys with(int epoch, byte[] secret) {
    TreeMap<Integer, byte[]> more = new TreeMap<>(secrets);
    more.put(epoch, secret);
    return new GossipKeys(more, sealEpoch, revision);
  }

  /** Returns a copy with only these epochs and the active one. */
  public GossipKeys only(Set<Integer> epochs) {
    TreeMap<Integer, byte[]> fewer = new TreeMap<>(secrets);
    fewer.keySet().removeIf(epoch -> epoch != sealEpoch && !epochs.contains(epoch));
    return new GossipKeys(fewer, sealEpoch, revision);
  }

  /** Compares the secrets by content, and the active epoch and revision. */
  public boolean sameAs(GossipKeys other) {
    return sealEpoch == other.sealEpoch
        && revision == other.revision
        && secrets.keySet().equals(other.secrets.keySet())
        && secrets.keySet().stream().allMatch(epoch -> hasSame(other, epoch));
  }

  /** Returns a hash that identifies a secret and is safe to publish. */
  public static byte[] fingerprint(int epoch, byte[] secret) {
    byte[] purpose = "weft gossip key 1".getBytes(StandardCharsets.US_ASCII);
    byte[] input =
        ByteBuffer.allocate(purpose.length + Integer.BYTES + secret.length)
            .put(purpose)
            .putInt(epoch)
            .put(secret)
            .array();
    try {
      return MessageDigest.getInstance("SHA-256").digest(input);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    } finally {
      Arrays.fill(input, (byte) 0);
    }
  }

  boolean hasSame(GossipKeys other, int epoch) {
    byte[] mine = secrets.get(epoch);
    byte[] theirs = other.secrets.get(epoch);
    return mine != null && theirs != null && MessageDigest.isEqual(mine, theirs);
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return "GossipKeys[epochs "
        + secrets.keySet()
        + ", sealing "
        + sealEpoch
        + ", revision "
        + revision
        + "]";
  }
}
