package io.weft.vxlan.esp;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.weft.linux.ffi.NativeBuffer;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * AES-256-GCM through the direct API of Intel's multi-buffer library (intel-ipsec-mb.h), with one
 * call per packet. With VAES it is several times faster than OpenSSL 3.0.
 */
@SuppressWarnings("restricted")
final class IpsecMbAead implements Aead {
  /** The library names, newest first. Version 2 adds VAES without AVX-512. */
  private static final List<String> LIBRARIES = List.of("libIPSec_MB.so.2", "libIPSec_MB.so.1");

  /** A function name suffix, and the CPU features that those functions require. */
  private record Variant(String suffix, List<String> flags) {}

  /** The variants, with the widest vector instructions first. */
  private static final List<Variant> VARIANTS =
      List.of(
          new Variant(
              "vaes_avx512",
              List.of("vaes", "vpclmulqdq", "avx512f", "avx512bw", "avx512vl", "avx512dq")),
          new Variant("vaes_avx2", List.of("vaes", "vpclmulqdq", "avx2", "bmi2")),
          new Variant("avx_gen4", List.of("aes", "pclmulqdq", "avx2", "bmi2")));

  /** At least {@code sizeof(struct gcm_key_data)} and {@code gcm_context_data}; 64-byte aligned. */
  private static final int KEY_DATA_BYTES = 8192;

  private static final int CONTEXT_BYTES = 512;

  /**
   * The library's handles, static so that the JIT treats them as constants. The class fails to load
   * without the library.
   */
  private static final class Library {
    private static final SymbolLookup SYMBOLS =
        LIBRARIES.stream()
            .flatMap(name -> NativeLibrary.open(name).stream())
            .findFirst()
            .orElseThrow();
    static final String SUFFIX = variant().orElseThrow().suffix();
    private static final FunctionDescriptor ONE =
        FunctionDescriptor.ofVoid(
            JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
            JAVA_LONG, JAVA_LONG);
    static final MethodHandle PREPARE =
        handle("aes_gcm_pre_256_", FunctionDescriptor.ofVoid(ADDRESS, ADDRESS));
    static final MethodHandle SEAL = handle("aes_gcm_enc_256_", ONE);
    static final MethodHandle OPEN = handle("aes_gcm_dec_256_", ONE);

    private static boolean isUsable(Variant variant, List<String> cpu) {
      return cpu.containsAll(variant.flags())
          && SYMBOLS.find("aes_gcm_pre_256_" + variant.suffix()).isPresent();
    }

    private static Optional<Variant> variant() {
      try (var lines = Files.lines(Path.of("/proc/cpuinfo"))) {
        return lines
            .filter(line -> line.startsWith("flags"))
            .findFirst()
            .map(line -> List.of(line.split("\\s+", -1)))
            .flatMap(cpu -> VARIANTS.stream().filter(v -> isUsable(v, cpu)).findFirst());
      } catch (IOException e) {
        return Optional.empty();
      }
    }

    private static MethodHandle handle(String name, FunctionDescriptor shape) {
      return Linker.nativeLinker()
          .downcallHandle(SYMBOLS.findOrThrow(name + SUFFIX), shape, Linker.Option.critical(false));
    }
  }

  private final NativeBuffer key = new NativeBuffer(KEY_DATA_BYTES);
  private final NativeBuffer context = new NativeBuffer(CONTEXT_BYTES);
  private final NativeBuffer tag = new NativeBuffer(Esp.ICV_BYTES);

  private IpsecMbAead(byte[] key32) throws Throwable {
    try (Arena wiped = Arena.ofConfined()) {
      MemorySegment raw = wiped.allocateFrom(JAVA_BYTE, key32);
      Library.PREPARE.invokeExact(raw, key.segment());
      raw.fill((byte) 0);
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
      Library.SEAL.invokeExact(
          key.address(),
          context.address(),
          out,
          in,
          (long) length,
          nonce.address(0, Esp.NONCE_BYTES),
          aad.address(),
          (long) aad.size(),
          out + length,
          (long) Esp.ICV_BYTES);
    } catch (Throwable t) {
      throw new AssertionError(t);
    } finally {
      Reference.reachabilityFence(this); // the key must not be freed meanwhile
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
      Library.OPEN.invokeExact(
          key.address(),
          context.address(),
          out,
          in,
          (long) length,
          nonce.address(0, Esp.NONCE_BYTES),
          aad.address(),
          (long) aad.size(),
          tag.address(),
          (long) Esp.ICV_BYTES);
    } catch (Throwable t) {
      throw new AssertionError(t);
    } finally {
      Reference.reachabilityFence(this); // the key must not be freed meanwhile
    }
    // Compare in constant time.
    long wrong =
        (tag.host64(0) ^ from.host64(at + length)) | (tag.host64(8) ^ from.host64(at + length + 8));
    return wrong == 0;
  }

  static final class Provider implements AeadProvider {
    private Provider() {}

    /** Loads the provider; empty if the library is not installed or the CPU lacks a feature. */
    static Optional<Provider> load() {

      try {
        MethodHandles.lookup().ensureInitialized(Library.class);
        return Optional.of(new Provider());
      } catch (ExceptionInInitializerError | NoClassDefFoundError e) {
        return Optional.empty();
      } catch (IllegalAccessException e) {
        throw new AssertionError("cannot access a nested class", e);
      }
    }

    @Override
    public String id() {
      return "ipsec-mb";
    }

    @Override
    public String name() {
      return "libIPSec_MB (" + Library.SUFFIX + ")";
    }

    @Override
    public Aead create(byte[] key32) {
      if (key32.length != 32) {
        throw new IllegalArgumentException("an AES-256 key has 32 bytes, not " + key32.length);
      }
      try {
        return new IpsecMbAead(key32);
      } catch (RuntimeException | Error e) {
        throw e;
      } catch (Throwable t) {
        throw new AssertionError(t);
      }
    }
  }
}
