package io.weft.vxlan.esp;

import static io.weft.vxlan.esp.OpenSslCipher.DECRYPT_INIT;
import static io.weft.vxlan.esp.OpenSslCipher.ENCRYPT_INIT;
import static io.weft.vxlan.esp.OpenSslCipher.FINAL;
import static io.weft.vxlan.esp.OpenSslCipher.GET_PARAMETERS;
import static io.weft.vxlan.esp.OpenSslCipher.UPDATE;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.util.Optional;

/**
 * AES-256-GCM of OpenSSL. The cipher's contexts are freed, and with them the key wiped, once this
 * object is unreachable.
 */
@SuppressWarnings("restricted")
final class OpenSslAead implements Aead {
  private static final int CONTEXT_UNKNOWN_SIZE = 1;

  /** OSSL_PARAM (openssl/core.h): name 0, type 8, data 16, its size 24, the size given back 32. */
  private static final int PARAMETER_BYTES = 40;

  private static final int OCTET_STRING = 5;
  private static final int DATA_AT = 16;

  private final Arena arena = Arena.ofAuto();
  private final MemorySegment sealing;
  private final MemorySegment opening;
  private final MemorySegment written = arena.allocate(JAVA_LONG);

  /** A list of one parameter, the tag, and the empty one that ends it. */
  private final MemorySegment tag = arena.allocate(2L * PARAMETER_BYTES, Long.BYTES);

  private OpenSslAead(byte[] key32) throws Throwable {
    tag.set(ADDRESS, 0, arena.allocateFrom("tag"));
    tag.set(JAVA_INT, 8, OCTET_STRING);
    tag.set(JAVA_LONG, 24, Esp.ICV_BYTES);
    sealing = context();
    opening = context();
    try (Arena wiped = Arena.ofConfined()) {
      MemorySegment key = wiped.allocateFrom(JAVA_BYTE, key32);
      long at = key.address();
      int seals = (int) ENCRYPT_INIT.invokeExact(sealing, at, key.byteSize(), 0L, 0L, 0L);
      int opens = (int) DECRYPT_INIT.invokeExact(opening, at, key.byteSize(), 0L, 0L, 0L);
      key.fill((byte) 0);
      must("taking the key", seals & opens);
    }
  }

  private MemorySegment context() throws Throwable {
    MemorySegment raw =
        (MemorySegment) OpenSslCipher.NEW.invokeExact(OpenSslCipher.PROVIDER_CONTEXT);
    if (raw.address() == 0) {
      throw new OutOfMemoryError("OpenSSL makes no context for its cipher");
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

  /** Where the tag is, or goes; as the parameters that the cipher takes. */
  private long tagAt(long address) {
    tag.set(JAVA_LONG, DATA_AT, address);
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
      MemorySegment nonce,
      MemorySegment aad,
      MemorySegment from,
      long at,
      int length,
      MemorySegment to,
      long toAt) {
    Aead.checkBounds(from, at, length, to, toAt, (long) length + Esp.ICV_BYTES);
    long in = from.address() + at;
    long out = to.address() + toAt;
    try {
      must(
          "init",
          (int) ENCRYPT_INIT.invokeExact(sealing, 0L, 0L, nonce.address(), nonce.byteSize(), 0L));
      update(sealing, 0L, aad.address(), aad.byteSize());
      update(sealing, out, in, length);
      must("final", finish(sealing, out + length));
      must("getting the tag", (int) GET_PARAMETERS.invokeExact(sealing, tagAt(out + length)));
    } catch (RuntimeException e) {
      throw e;
    } catch (Throwable t) {
      throw new AssertionError(t);
    }
  }

  @Override
  public boolean open(
      MemorySegment nonce,
      MemorySegment aad,
      MemorySegment from,
      long at,
      int length,
      MemorySegment to,
      long toAt) {
    Aead.checkBounds(from, at, (long) length + Esp.ICV_BYTES, to, toAt, length);
    long in = from.address() + at;
    long out = to.address() + toAt;
    try {
      long expected = tagAt(in + length);
      must(
          "init",
          (int)
              DECRYPT_INIT.invokeExact(
                  opening, 0L, 0L, nonce.address(), nonce.byteSize(), expected));
      update(opening, 0L, aad.address(), aad.byteSize());
      update(opening, out, in, length);
      return finish(opening, out + length) == 1;
    } catch (RuntimeException e) {
      throw e;
    } catch (Throwable t) {
      throw new AssertionError(t);
    }
  }

  static final class Provider implements AeadProvider {
    private Provider() {}

    /** Empty where the library is not installed. */
    static Optional<Provider> load() {
      try {
        MethodHandles.lookup().ensureInitialized(OpenSslCipher.class);
        return Optional.of(new Provider());
      } catch (ExceptionInInitializerError | NoClassDefFoundError e) {
        return Optional.empty();
      } catch (IllegalAccessException e) {
        throw new AssertionError("a class of this package can be reached", e);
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
