package io.weft.vxlan.esp;

import static io.weft.vxlan.esp.OpenSslCipher.DECRYPT_INIT;
import static io.weft.vxlan.esp.OpenSslCipher.ENCRYPT_INIT;
import static io.weft.vxlan.esp.OpenSslCipher.FINAL;
import static io.weft.vxlan.esp.OpenSslCipher.GET_PARAMETERS;
import static io.weft.vxlan.esp.OpenSslCipher.UPDATE;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.weft.linux.ffi.NativeBuffer;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.lang.ref.Reference;
import java.util.Optional;

/**
 * AES-256-GCM of OpenSSL. The cipher's contexts are freed, and with them the key wiped, once this
 * object is unreachable.
 */
@SuppressWarnings("restricted")
final class OpenSslAead implements Aead {
  private static final int CONTEXT_UNKNOWN_SIZE = 1;

  /** OSSL_PARAM (openssl/core.h) offsets: key 0, type 8, data 16, size 24, return size 32. */
  private static final int PARAMETER_BYTES = 40;

  private static final int OCTET_STRING = 5;
  private static final int DATA_AT = 16;

  private final Arena arena = Arena.ofAuto();
  private final MemorySegment sealing;
  private final MemorySegment opening;
  private final MemorySegment written = arena.allocate(JAVA_LONG);

  /** A parameter list with the tag and a terminator. */
  private final NativeBuffer tag = new NativeBuffer(2 * PARAMETER_BYTES);

  private OpenSslAead(byte[] key32) throws Throwable {
    tag.putHost64(0, arena.allocateFrom("tag").address());
    tag.putHost32(8, OCTET_STRING);
    tag.putHost64(24, Esp.ICV_BYTES);
    sealing = context();
    opening = context();
    try (Arena wiped = Arena.ofConfined()) {
      MemorySegment key = wiped.allocateFrom(JAVA_BYTE, key32);
      long at = key.address();
      int seals = (int) ENCRYPT_INIT.invokeExact(sealing, at, key.byteSize(), 0L, 0L, 0L);
      int opens = (int) DECRYPT_INIT.invokeExact(opening, at, key.byteSize(), 0L, 0L, 0L);
      key.fill((byte) 0);
      must("setting the key", seals & opens);
    }
  }

  private MemorySegment context() throws Throwable {
    MemorySegment raw =
        (MemorySegment) OpenSslCipher.NEW.invokeExact(OpenSslCipher.PROVIDER_CONTEXT);
    if (raw.address() == 0) {
      throw new OutOfMemoryError("OpenSSL cannot create a cipher context");
    }
    return raw.reinterpret(
        CONTEXT_UNKNOWN_SIZE,
        arena,
        context -> {
          try {
            OpenSslCipher.FREE.invokeExact(context);
          } catch (Throwable t) {
            throw new AssertionError("freeing a context", t);
          }
        });
  }

  /** Points the tag parameter at an address, and returns the list. */
  private long tagAt(long address) {
    tag.putHost64(DATA_AT, address);
    return tag.address();
  }

  /** With {@code out} 0 the bytes are only authenticated. */
  private void update(MemorySegment context, long out, long in, long length) throws Throwable {
    must("update", (int) UPDATE.invokeExact(context, out, written.address(), length, in, length));
  }

  private int finish(MemorySegment context, long out) throws Throwable {
    return (int) FINAL.invokeExact(context, out, written.address(), 0L);
  }

  private static void must(String call, int result) {
    if (result != 1) {
      throw new IllegalStateException("OpenSSL: " + call + " failed");
    }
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
    long in = from.address(at, length);
    long out = to.address(toAt, length + Esp.ICV_BYTES);
    try {
      must(
          "init",
          (int)
              ENCRYPT_INIT.invokeExact(sealing, 0L, 0L, nonce.address(), (long) nonce.size(), 0L));
      update(sealing, 0L, aad.address(), aad.size());
      update(sealing, out, in, length);
      must("final", finish(sealing, out + length));
      must("getting the tag", (int) GET_PARAMETERS.invokeExact(sealing, tagAt(out + length)));
    } catch (RuntimeException e) {
      throw e;
    } catch (Throwable t) {
      throw new AssertionError(t);
    } finally {
      Reference.reachabilityFence(tag);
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
    long in = from.address(at, length + Esp.ICV_BYTES);
    long out = to.address(toAt, length);
    try {
      long expected = tagAt(in + length);
      must(
          "init",
          (int)
              DECRYPT_INIT.invokeExact(
                  opening, 0L, 0L, nonce.address(), (long) nonce.size(), expected));
      update(opening, 0L, aad.address(), aad.size());
      update(opening, out, in, length);
      return finish(opening, out + length) == 1;
    } catch (RuntimeException e) {
      throw e;
    } catch (Throwable t) {
      throw new AssertionError(t);
    } finally {
      Reference.reachabilityFence(tag);
    }
  }

  static final class Provider implements AeadProvider {
    private Provider() {}

    /** Loads the provider; empty if the library is not installed. */
    static Optional<Provider> load() {
      try {
        MethodHandles.lookup().ensureInitialized(OpenSslCipher.class);
        return Optional.of(new Provider());
      } catch (ExceptionInInitializerError | NoClassDefFoundError e) {
        return Optional.empty();
      } catch (IllegalAccessException e) {
        throw new AssertionError("cannot access a class in this package", e);
      }
    }

    @Override
    public String id() {
      return "openssl";
    }

    @Override
    public String name() {
      return "OpenSSL (" + OpenSslCipher.LIBRARY + ")";
    }

    @Override
    public Aead create(byte[] key32) {
      if (key32.length != 32) {
        throw new IllegalArgumentException("an AES-256 key has 32 bytes, not " + key32.length);
      }
      try {
        return new OpenSslAead(key32);
      } catch (RuntimeException | Error e) {
        throw e;
      } catch (Throwable t) {
        throw new AssertionError(t);
      }
    }
  }
}
