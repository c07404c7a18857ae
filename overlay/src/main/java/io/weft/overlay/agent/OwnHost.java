package io.weft.overlay.agent;

import io.weft.gossip.core.GossipInput;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.records.RecordCodec;
import io.weft.overlay.records.UdpWish;
import io.weft.overlay.registry.NewEra;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps this host's {@link HostRecord} in gossip as it is now. */
final class OwnHost {
  private final HostOptions options;
  private final Consumer<GossipInput> gossip;
  private @Nullable HostRecord told;

  OwnHost(HostOptions options, Consumer<GossipInput> gossip) {
    this.options = options;
    this.gossip = gossip;
  }

  /** Tells it if it has changed; the registry's index alone is no news within one era. */
  void tell(UdpWish udp, String registryRole, long registryIndex, HostRecord.HeldKeys keys) {
    HostRecord host =
        new HostRecord(
            options.address().ip(),
            options.espPort(),
            options.driver(),
            udp,
            options.innerMtu(),
            registryRole,
            registryIndex,
            keys);
    if (told == null
        || NewEra.of(told.registryIndex()) != NewEra.of(registryIndex)
        || !host.equals(told.withRegistryIndex(registryIndex))) {
      told = host;
      gossip.accept(new GossipInput.PutRecord(HostRecord.KEY, RecordCodec.encode(host)));
    }
  }
}
