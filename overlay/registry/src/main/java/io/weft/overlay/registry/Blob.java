package io.weft.overlay.registry;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/** Bytes as a value: immutable, equal by content, sorted as unsigned bytes. */
public final class Blob implements Comparable<Blob> {
  public static final Blob EMPTY = new Blob(new byte[0]);

  private static final Interner<Blob> BLOBS = Interners.newWeakInterner();

  private static volatile boolean interning;

  private final byte[] bytes;

  private Blob(byte[] bytes) {
    this.bytes = bytes;
  }

  /** A copy of the bytes. */
  public static Blob of(byte[] bytes) {
    Blob blob = new Blob(bytes.clone());
    return interning ? BLOBS.intern(blob) : blob;
  }

  /**
   * Lets the replicas of a simulation share equal blobs. An agent would only pay for the hashing.
   */
  public static void enableInterning() {
    interning = true;
  }

  public static Blob sha256(byte[] input) {
    try {
      return new Blob(MessageDigest.getInstance("SHA-256").digest(input));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }

  public byte[] toByteArray() {
    return bytes.clone();
  }

  public int size() {
    return bytes.length;
  }

  @Override
  public int compareTo(Blob other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Blob blob && Arrays.equals(bytes, blob.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** Lowercase hexadecimal digits. */
  @Override
  public String toString() {
    return HexFormat.of().formatHex(bytes);
  }
}
