package io.weft.vxlan.esp;

import io.weft.linux.ffi.NativeBuffer;

/**
 * AES-256-GCM with one key and a 16-byte tag. Not thread-safe. Input and output must be identical
 * or disjoint. Out-of-range access throws {@link IndexOutOfBoundsException}.
 */
public interface Aead {

  /**
   * Encrypts {@code from[at, at + length)} to {@code to[toAt...]} and appends the tag.
   *
   * @param nonce 12 bytes, never reused with a key (INV-SEC-2)
   * @param aad the whole buffer is associated data
   */
  void seal(
      NativeBuffer nonce,
      NativeBuffer aad,
      NativeBuffer from,
      int at,
      int length,
      NativeBuffer to,
      int toAt);

  /**
   * Decrypts {@code from[at, at + length)} to {@code to[toAt...]} and verifies the tag that
   * follows.
   *
   * @return whether it is authentic; if not, the output must not be used
   */
  boolean open(
      NativeBuffer nonce,
      NativeBuffer aad,
      NativeBuffer from,
      int at,
      int length,
      NativeBuffer to,
      int toAt);
}
