package io.weft.overlay.agent.hosts;

import io.weft.gossip.core.GossipInput;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.keys.KeyringController;
import io.weft.overlay.agent.membership.NatDetector;
import io.weft.overlay.agent.replication.Cluster;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.records.RecordCodec;
import io.weft.overlay.registry.NewEra;
import org.jspecify.annotations.Nullable;

/** Keeps this host's {@link HostRecord} in gossip as it is now. */
public final class HostRecordPublisher implements Controller {
  private final Cluster cluster;
  private final NatDetector nats;
  private final KeyringController keys;
  private @Nullable HostRecord told;

  public HostRecordPublisher(Cluster cluster, NatDetector nats, KeyringController keys) {
    this.cluster = cluster;
    this.nats = nats;
    this.keys = keys;
  }

  /** Tells it if it has changed; the registry's index alone is no news within one era. */
  @Override
  public void runDue() {
    HostOptions options = cluster.context().options;
    long registryIndex = cluster.replica().index();
    HostRecord host =
        new HostRecord(
            options.address().ip(),
            options.espPort(),
            options.driver(),
            nats.wish(),
            cluster.context().tunnelMtu,
            cluster.voters().ownRole(),
            registryIndex,
            keys.held());
    if (told == null
        || NewEra.of(told.registryIndex()) != NewEra.of(registryIndex)
        || !host.equals(told.withRegistryIndex(registryIndex))) {
      told = host;
      cluster.context().gossip(new GossipInput.PutRecord(HostRecord.KEY, RecordCodec.encode(host)));
    }
  }
}
