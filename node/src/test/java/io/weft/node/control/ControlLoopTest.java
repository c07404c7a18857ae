package io.weft.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.signing.IdentitySigner;
import io.weft.node.api.WeftVersion;
import io.weft.node.bootstrap.HostBootstrap;
import io.weft.node.datadir.HostFiles;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.HostEffects;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.config.ConfigLoader;
import io.weft.overlay.config.TopologyConfig;
import io.weft.overlay.config.WeftConfig;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.records.DriverKind;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.security.tunnel.HybridExchange;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Failure detection consists of datagrams and timers, so neither may wait for queued reads. */
final class ControlLoopTest {
  private static final PeerAddress ADDRESS = new PeerAddress(InetAddress.getLoopbackAddress(), 1);

  private ControlLoop loop;

  @BeforeEach
  void create(@TempDir Path directory) throws Exception {
    new HostBootstrap()
        .init(
            null,
            new TreeMap<>(
                Map.of("dataDir", directory + "/data", "name", "a", "advertise", "127.0.0.1")));
    HostFiles files = new HostFiles(directory.resolve("data"));
    var identity = files.loadIdentity();
    var options =
        new HostOptions(
            identity,
            ADDRESS,
            new TreeMap<>(),
            1,
            ConfigLoader.defaults().gossip().tuning(),
            TopologyConfig.DEFAULTS,
            files.loadGossipKeys(),
            DriverKind.USER,
            1,
            0,
            1400,
            null,
            false,
            false,
            List.of(),
            List.of(),
            List.of(),
            null,
            LocalState.NONE,
            WeftConfig.Relay.DEFAULT,
            WeftVersion.current(),
            FeatureLevel.SUPPORTED);
    var core =
        new HostCore(
            options,
            new HybridExchange(),
            new IdentitySigner(identity),
            RandomGenerator.of("L64X128MixRandom"));
    var noIo =
        (HostEffects)
            Proxy.newProxyInstance(
                HostEffects.class.getClassLoader(),
                new Class<?>[] {HostEffects.class},
                (proxy, method, arguments) ->
                    method.isDefault()
                        ? InvocationHandler.invokeDefault(proxy, method, arguments)
                        : null);
    core.step(System.nanoTime(), new HostInput.Start(), noIo);
    loop = new ControlLoop(core, noIo, () -> {});
  }

  @AfterEach
  void close() {
    loop.close();
  }

  @Test
  void aDatagramOvertakesQueuedReads() throws Exception {
    CompletableFuture<Long> rejected = loop.read(ControlLoopTest::rejected);
    loop.put(new HostInput.Datagram(ADDRESS, new byte[64]));
    loop.start();

    assertThat(rejected.get(1, TimeUnit.MINUTES)).isOne();
  }

  private static long rejected(HostQueries core) {
    return core.rejected().values().stream().mapToLong(Long::longValue).sum();
  }

  @Test
  void timersFireWhileReadsNeverStop() throws Exception {
    var steps = new AtomicInteger();
    var fired = new CompletableFuture<Boolean>();
    loop.afterEachStep(_ -> {
      if (steps.incrementAndGet() > 1) { // the first step is for the constructor's input
        fired.complete(true);
      }
    });
    readForever();
    loop.start();

    assertThat(fired.get(1, TimeUnit.MINUTES)).isTrue();
  }

  private void readForever() {
    loop.run(this::readForever);
  }
}
