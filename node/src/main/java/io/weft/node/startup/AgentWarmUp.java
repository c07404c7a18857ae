package io.weft.node.startup;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.signing.IdentitySigner;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.netty.NettyTransport;
import io.weft.node.admin.AdminServer;
import io.weft.node.api.WeftVersion;
import io.weft.node.bootstrap.HostBootstrap;
import io.weft.node.config.Settings;
import io.weft.node.control.Inbox;
import io.weft.node.datadir.HostFiles;
import io.weft.node.metrics.RaftMetrics;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.HostEffects;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.config.ConfigLoader;
import io.weft.overlay.config.TopologyConfig;
import io.weft.overlay.config.WeftConfig;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.records.DriverKind;
import io.weft.overlay.registry.atomix.AtomixEngine;
import io.weft.overlay.registry.atomix.EngineConfig;
import io.weft.overlay.registry.machine.RegistryMachine;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.tunnel.HybridExchange;
import io.weft.security.tunnel.KeyExchange;
import io.weft.vxlan.kernel.LinuxKernel;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Exercises an agent's components, on loopback and without privileges. */
final class AgentWarmUp {
  private static final long TIMEOUT_SECONDS = 10;
  private static final int STEPS = 50;
  private static final long STEP_NANOS = 100_000_000;
  private static final int INNER_MTU = 1400;

  private AgentWarmUp() {}

  static void run(Path config) throws Exception {
    WeftConfig settings = Settings.load(config, new TreeMap<>());
    new HostBootstrap().init(config, new TreeMap<>());
    HostFiles files = new HostFiles(settings.dataDir());
    NodeIdentity identity = files.loadIdentity();
    kernel();
    links(identity);
    keyExchange(identity);
    try (AtomixEngine engine =
        new AtomixEngine(
            EngineConfig.defaults(files.raft(), identity.id()),
            new RegistryMachine(),
            new Inbox(cause -> {}))) {
      engine.bootstrap().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      core(files, identity, engine);
    }
    new RaftMetrics(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT)).synced(0);
    new AdminServer(new WeftConfig.Admin(0, "", false)).close();
  }

  private static void kernel() throws IOException {
    try (LinuxKernel kernel = LinuxKernel.open()) {
      kernel.dump();
    }
  }

  private static void keyExchange(NodeIdentity identity) throws GeneralSecurityException {
    KeyExchange exchange = new HybridExchange();
    var transcript = new KeyExchange.Transcript(identity.id(), identity.id(), 1, 1);
    KeyExchange.Offer offer = exchange.offer();
    var _ = offer.complete(exchange.answer(offer.share(), transcript).share(), transcript);
  }

  /** Opens a link from the host to itself, which exercises both ends of TLS. */
  private static void links(NodeIdentity identity) throws InterruptedException {
    PeerAddress any = new PeerAddress(InetAddress.getLoopbackAddress(), 0);
    CountDownLatch up = new CountDownLatch(2);
    try (NettyTransport one = new NettyTransport(any, identity, id -> false);
        NettyTransport other = new NettyTransport(any, identity, id -> false)) {
      Inbox inbox = new Inbox(cause -> {});
      inbox.open(input -> {
        if (input instanceof HostInput.Dialed dialed) {
          one.send(dialed.linkId(), Channel.GOSSIP, new byte[1]);
          up.countDown();
        } else if (input instanceof HostInput.Message) {
          up.countDown();
        }
      });
      one.start(inbox);
      other.start(inbox);
      one.sendDatagram(other.localAddress(), new byte[1]);
      one.dial(2, other.localAddress(), null);
      if (!up.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IllegalStateException("cannot open a loopback link");
      }
    }
  }

  private static void core(HostFiles files, NodeIdentity identity, AtomixEngine engine)
      throws Exception {
    HostOptions options =
        new HostOptions(
            identity,
            new PeerAddress(InetAddress.getLoopbackAddress(), 1),
            new TreeMap<>(),
            files.nextGeneration(1),
            ConfigLoader.defaults().gossip().tuning(),
            TopologyConfig.DEFAULTS,
            files.loadGossipKeys(),
            DriverKind.USER,
            1,
            0,
            INNER_MTU,
            null,
            engine.hasState(),
            false,
            List.of(),
            List.of(),
            List.of(),
            null,
            LocalState.NONE,
            WeftConfig.Relay.DEFAULT,
            WeftVersion.current(),
            FeatureLevel.SUPPORTED);
    HostCore core =
        new HostCore(
            options,
            new HybridExchange(),
            new IdentitySigner(identity),
            RandomGenerator.of("L64X128MixRandom"));
    HostEffects nothing =
        (HostEffects)
            Proxy.newProxyInstance(
                HostEffects.class.getClassLoader(),
                new Class<?>[] {HostEffects.class},
                (proxy, method, arguments) ->
                    method.isDefault()
                        ? InvocationHandler.invokeDefault(proxy, method, arguments)
                        : null);
    core.step(0, new HostInput.Start(), nothing);
    for (int i = 1; i <= STEPS; i++) {
      core.step(i * STEP_NANOS, new HostInput.Timer(), nothing);
    }
  }
}
