package io.weft.node.underlay;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.PeerLookup;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.underlay.UnderlayInput;
import io.weft.overlay.config.WeftConfig;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves the configured seeds periodically, on its own thread because DNS may block. */
public final class SeedResolver implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(SeedResolver.class);

  /** The time between lookups. The JVM caches each answer for 30 s. */
  private static final long INTERVAL_MILLIS = 5_000;

  private final WeftConfig settings;
  private final PeerAddress self;
  private final Consumer<HostInput> inputs;
  private final Thread thread =
      Thread.ofPlatform().name("weft-seeds").daemon().unstarted(this::run);
  private List<PeerAddress> known;

  /** Starts from the addresses that the seeds had at startup. */
  public SeedResolver(
      WeftConfig settings, PeerAddress self, List<PeerAddress> known, Consumer<HostInput> inputs) {
    this.settings = settings;
    this.self = self;
    this.known = known;
    this.inputs = inputs;
    if (!settings.seeds().isEmpty()) {
      thread.start();
    }
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(INTERVAL_MILLIS);
        List<PeerAddress> current = settings.seeds().stream().flatMap(this::resolve).toList();
        List<PeerAddress> added =
            current.stream()
                .filter(a -> a.hasFamilyOf(self.ip()) && !a.equals(self) && !known.contains(a))
                .toList();
        known = current;
        if (!added.isEmpty()) {
          LOG.info("event=seeds-resolved addresses=\"{}\"", added);
          inputs.accept(new UnderlayInput.NewSeeds(added));
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Stream<PeerAddress> resolve(String seed) {
    try {
      return PeerLookup.resolve(seed, settings.gossip().port()).stream();
    } catch (UnknownHostException e) {
      LOG.debug("event=seed-unknown seed={}", seed);
      return Stream.empty();
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
