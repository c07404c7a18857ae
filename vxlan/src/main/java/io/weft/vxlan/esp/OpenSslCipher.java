package io.weft.vxlan.esp;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Collections;
import java.util.stream.Stream;

/**
 * Calls the configured OpenSSL provider's AES-256-GCM directly (provider-cipher(7)). EVP would look
 * up parameters by name for every packet (design/data-plane.md).
 *
 * <p>The handles are constants so that the JIT can inline them; class initialization fails without
 * the library or cipher. Pointers and lengths are {@code long}, except for the cipher context.
 */
@SuppressWarnings("restricted")
final class OpenSslCipher {
  static final String LIBRARY =
      Stream.of("libcrypto.so.4", "libcrypto.so.3")
          .filter(name -> NativeLibrary.open(name).isPresent())
          .findFirst()
          .orElseThrow();

  private static final String NAME = "AES-256-GCM";

  /** OSSL_OP_CIPHER (openssl/core_dispatch.h). */
  private static final int CIPHERS = 2;

  /** OSSL_ALGORITHM (openssl/core.h): names, properties, functions, description. */
  private static final int ALGORITHM_BYTES = 32;

  private static final int FUNCTIONS_AT = 16;

  /** OSSL_DISPATCH: number, function. */
  private static final int DISPATCH_BYTES = 16;

  private static final SymbolLookup SYMBOLS = NativeLibrary.open(LIBRARY).orElseThrow();

  /** The fetched cipher is never freed, which keeps the provider loaded. */
  private static final long PROVIDER =
      pointer(
          "EVP_CIPHER_get0_provider",
          pointer("EVP_CIPHER_fetch", 0L, Arena.global().allocateFrom(NAME).address(), 0L));

  private static final MemorySegment FUNCTIONS = functions();

  /** The argument of {@link #NEW}. */
  static final long PROVIDER_CONTEXT = pointer("OSSL_PROVIDER_get0_provider_ctx", PROVIDER);

  /** Function numbers are the OSSL_FUNC_CIPHER_* constants. */
  static final MethodHandle NEW = function(1, FunctionDescriptor.of(ADDRESS, JAVA_LONG));

  static final MethodHandle FREE = function(7, FunctionDescriptor.ofVoid(ADDRESS));

  /** Context, key and its length, nonce and its length, parameters. */
  static final MethodHandle ENCRYPT_INIT = step(2, 5);

  static final MethodHandle DECRYPT_INIT = step(3, 5);

  /** Context, output, output length pointer, output capacity, input and its length. */
  static final MethodHandle UPDATE = step(4, 5);

  /** Context, output, output length pointer, output capacity. */
  static final MethodHandle FINAL = step(5, 3);

  /** Context, parameters. */
  static final MethodHandle GET_PARAMETERS = step(10, 1);

  private OpenSslCipher() {}

  /** Calls a library function, and throws if it returns a null pointer. */
  private static long pointer(String name, Object... arguments) {
    MemoryLayout[] shape =
        Stream.of(arguments)
            .map(argument -> argument instanceof Integer ? JAVA_INT : JAVA_LONG)
            .toArray(MemoryLayout[]::new);
    MethodHandle handle =
        Linker.nativeLinker()
            .downcallHandle(SYMBOLS.findOrThrow(name), FunctionDescriptor.of(JAVA_LONG, shape));
    long result;
    try {
      result = (long) handle.invokeWithArguments(arguments);
    } catch (Throwable t) {
      throw new IllegalStateException(name, t);
    }
    if (result == 0) {
      throw new IllegalStateException("OpenSSL: " + name + " has nothing for " + NAME);
    }
    return result;
  }

  /** Wraps memory whose end is marked by a terminator. */
  private static MemorySegment open(long address) {
    return MemorySegment.ofAddress(address).reinterpret(Integer.MAX_VALUE);
  }

  private static MemorySegment functions() {
    long noCache = Arena.global().allocate(JAVA_INT).address();
    MemorySegment all = open(pointer("OSSL_PROVIDER_query_operation", PROVIDER, CIPHERS, noCache));
    for (long at = 0; all.get(JAVA_LONG, at) != 0; at += ALGORITHM_BYTES) {
      String names = open(all.get(JAVA_LONG, at)).getString(0);
      if (Stream.of(names.split(":", -1)).anyMatch(NAME::equalsIgnoreCase)) {
        return open(all.get(JAVA_LONG, at + FUNCTIONS_AT));
      }
    }
    throw new IllegalStateException("OpenSSL: its provider does not list " + NAME);
  }

  /**
   * Binds a cipher function. Its calls take microseconds, so they skip the thread state transition.
   * 1 means success.
   */
  private static MethodHandle step(int number, int arguments) {
    MemoryLayout[] rest = Collections.nCopies(arguments, JAVA_LONG).toArray(MemoryLayout[]::new);
    return function(
        number,
        FunctionDescriptor.of(JAVA_INT, ADDRESS).appendArgumentLayouts(rest),
        Linker.Option.critical(false));
  }

  private static MethodHandle function(
      int number, FunctionDescriptor shape, Linker.Option... options) {
    for (long at = 0; FUNCTIONS.get(JAVA_INT, at) != 0; at += DISPATCH_BYTES) {
      if (FUNCTIONS.get(JAVA_INT, at) == number) {
        return Linker.nativeLinker()
            .downcallHandle(FUNCTIONS.get(ADDRESS, at + Long.BYTES), shape, options);
      }
    }
    throw new IllegalStateException("OpenSSL: " + NAME + " has no function " + number);
  }
}
