package io.weft.simulator.fleet.run;

import io.weft.security.tunnel.KeyExchange;
import io.weft.vxlan.desired.RelayEntry;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** The replacement methods of {@link RelayMutantsTest}. */
public final class PlantedRelayFaults {
  private PlantedRelayFaults() {}

  public static List<RelayEntry> copyOf(Collection<RelayEntry> entries) {
    return entries.stream()
        .flatMap(entry ->
            Stream.of(entry.from(), entry.to()).map(hop -> new RelayEntry(hop, entry.spi(), hop)))
        .distinct()
        .toList();
  }

  public static byte[] hash(
      int direction, byte[] offer, byte[] answer, KeyExchange.Transcript transcript) {
    return ByteBuffer.allocate(KeyExchange.Secrets.DIRECTION_BYTES).putInt(direction).array();
  }
}
