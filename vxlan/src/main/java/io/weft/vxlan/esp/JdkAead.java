package io.weft.vxlan.esp;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.weft.linux.ffi.NativeBuffer;
import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-256-GCM of the JDK, through heap arrays: its intrinsics are three times faster on them than
 * on direct buffers.
 */
final class JdkAead implements Aead {
  private static final int TAG_BITS = 128;

  /** The buffer size, which fits any IP packet. */
  private static final int MAX_BYTES = 65_536 + Esp.ICV_BYTES;

  private final SecretKeySpec key;
  private final Cipher cipher;
  private final byte[] in = new byte[MAX_BYTES];
  private final byte[] out = new byte[MAX_BYTES];

  private JdkAead(byte[] key32) throws GeneralSecurityException {
    key = new SecretKeySpec(key32, "AES");
    cipher = Cipher.getInstance("AES/GCM/NoPadding");
  }

  @Override
  public void seal(
      NativeBuffer nonce,
      NativeBuffer aad,
      NativeBuffer from,
      int at,
      int length,
      NativeBuffer to,
      int toAt) {
    MemorySegment.copy(from.segment(), JAVA_BYTE, at, in, 0, length);
    try {
      init(Cipher.ENCRYPT_MODE, nonce, aad);
      int sealed = cipher.doFinal(in, 0, length, out, 0);
      MemorySegment.copy(out, 0, to.segment(), JAVA_BYTE, toAt, sealed);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("JDK AES-GCM encryption failed", e);
    }
  }

  @Override
  public boolean open(
      NativeBuffer nonce,
      NativeBuffer aad,
      NativeBuffer from,
      int at,
      int length,
      NativeBuffer to,
      int toAt) {
    MemorySegment.copy(from.segment(), JAVA_BYTE, at, in, 0, length + Esp.ICV_BYTES);
    try {
      init(Cipher.DECRYPT_MODE, nonce, aad);
      int opened = cipher.doFinal(in, 0, length + Esp.ICV_BYTES, out, 0);
      MemorySegment.copy(out, 0, to.segment(), JAVA_BYTE, toAt, opened);
      return true;
    } catch (AEADBadTagException e) {
      return false;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("JDK AES-GCM decryption failed", e);
    }
  }

  private void init(int mode, NativeBuffer nonce, NativeBuffer aad)
      throws GeneralSecurityException {
    cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce.toArray()));
    cipher.updateAAD(aad.toArray());
  }

  static final class Provider implements AeadProvider {
    @Override
    public String id() {
      return "jdk";
    }

    @Override
    public String name() {
      return "the JDK's AES-GCM";
    }

    @Override
    public Aead create(byte[] key32) {
      try {
        return new JdkAead(key32);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("this JDK has no AES/GCM/NoPadding", e);
      }
    }
  }
}
