package io.weft.vxlan.esp;

import io.weft.vxlan.ffi.NativeBuffer;

/**
 * AES-256-GCM under one key, with a tag of 16 bytes. One thread at a time. Text and cipher text may
 * lie in the same place, or must not overlap. What would reach outside of a buffer throws {@link
 * IndexOutOfBoundsException}.
 */
public interface Aead {

  /**
   * Encrypts {@code from[at, at + length)} to {@code to[toAt...]} and writes the tag behind it.
   *
   * @param nonce 12 bytes, never the same twice under one key (INV-SEC-2)
   * @param aad what is authenticated only: all of this buffer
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
   * Decrypts {@code from[at, at + length)} to {@code to[toAt...]} and checks the tag behind the
   * cipher text.
   *
   * @return whether it is authentic; if not, what lies at {@code to} must not be used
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
