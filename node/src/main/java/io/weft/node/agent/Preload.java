package io.weft.node.agent;

import io.netty.channel.DefaultChannelId;
import io.netty.channel.nio.NioIoHandler;
import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Sockets;
import io.weft.security.identity.KeyPairs;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.tls.TlsContexts;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;

/**
 * Initializes slow libraries beside the agent's main thread, which must not use them meanwhile:
 * concurrent class initialization can deadlock.
 */
final class Preload {
  interface Work<T> {
    T get() throws IOException;
  }

  private Preload() {}

  /** Builds the elliptic curves' tables while this thread works and links system calls. */
  static <T> T cryptography(Work<T> work) throws IOException {
    return beside(
        () -> {
          initialize(TlsContexts.class);
          var _ = KeyPairs.generate();
        },
        () -> {
          T result = work.get();
          initialize(Sockets.class);
          initialize(Descriptors.class);
          return result;
        });
  }

  /** Loads TLS and Netty while the agent waits for its encryptor. */
  static <T> T during(NodeIdentity identity, Work<T> wait) throws IOException {
    return beside(() -> load(identity), wait);
  }

  private static void initialize(Class<?> type) {
    try {
      var _ = MethodHandles.lookup().ensureInitialized(type);
    } catch (IllegalAccessException e) {
      throw new LinkageError(type + " is not public", e);
    }
  }

  private static <T> T beside(Runnable load, Work<T> wait) throws IOException {
    var loaded =
        CompletableFuture.runAsync(
            load, task -> Thread.ofPlatform().name("weft-preload").daemon().start(task));
    T result = wait.get();
    loaded.join();
    return result;
  }

  private static void load(NodeIdentity identity) {
    var _ = TlsContexts.server(identity, _ -> false);
    var _ = NioIoHandler.newFactory();
    var _ = DefaultChannelId.newInstance();
    var _ = ManagementFactory.getMemoryPoolMXBeans();
    var _ = AgentApi.operations();
  }
}
