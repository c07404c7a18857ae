package io.weft.node.agent;

import io.netty.channel.DefaultChannelId;
import io.netty.channel.nio.NioIoHandler;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.tls.TlsContexts;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Initializes slow libraries while the agent waits for its encryptor to start. */
final class Preload {
  private Preload() {}

  /** The wait must not use these libraries: concurrent class initialization can deadlock. */
  static <T> T during(NodeIdentity identity, Supplier<T> wait) {
    var loaded =
        CompletableFuture.runAsync(
            () -> load(identity),
            task -> Thread.ofPlatform().name("weft-preload").daemon().start(task));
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
