package io.weft.chaos;

import io.weft.linux.ffi.NativeBuffer;

/** What a planted fault has in place of encryption: all is copied, and all counts as authentic. */
public final class PlainAead {
  private PlainAead() {}

  /** As {@code Aead.seal}. */
  public static void seal(
      NativeBuffer nonce,
      NativeBuffer aad,
      NativeBuffer from,
      int at,
      int length,
      NativeBuffer to,
      int toAt) {
    to.put(toAt, from, at, length);
  }

  /** As {@code Aead.open}. */
  public static boolean open(
      NativeBuffer nonce,
      NativeBuffer aad,
      NativeBuffer from,
      int at,
      int length,
      NativeBuffer to,
      int toAt) {
    to.put(toAt, from, at, length);
    return true;
  }
}
