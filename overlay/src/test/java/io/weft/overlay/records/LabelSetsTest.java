package io.weft.overlay.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.core.GossipInput;
import io.weft.gossip.core.OwnerQuota;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LabelSetsTest {
  private final Map<String, byte[]> gossip = new TreeMap<>();
  private int malformed;
  private final EndpointReader reader = new EndpointReader(() -> malformed++);
  private final EndpointWriter writer =
      new EndpointWriter(input -> {
        if (input instanceof GossipInput.PutRecord put) {
          gossip.put(put.key(), put.value());
          reader.changed(put.key(), put.value());
        } else if (input instanceof GossipInput.RemoveRecord remove) {
          gossip.remove(remove.key());
          reader.changed(remove.key(), null);
        }
      });

  private static EndpointRecord endpoint(int number, int app) {
    String id = "%012x".formatted(number);
    return new EndpointRecord(
        id,
        "e",
        "net",
        1,
        List.of(InetAddress.ofLiteral("10.0.0.1")),
        EndpointMac.of(id),
        new TreeMap<>(app == 0 ? Map.of() : Map.of("app", "a" + app)),
        1);
  }

  @Test
  void peersReadWhatWasPublishedAndTheQuotaCountsItExactly() {
    Random random = new Random(1);
    Map<String, EndpointRecord> live = new TreeMap<>();
    GossipUsage usage = new GossipUsage();
    for (int step = 0; step < 300; step++) {
      EndpointRecord endpoint = endpoint(random.nextInt(8), random.nextInt(4));
      if (random.nextInt(3) == 0) {
        usage.replace(live.remove(endpoint.id()), null);
        writer.withdraw(endpoint);
      } else {
        usage.replace(live.put(endpoint.id(), endpoint), endpoint);
        writer.publish(endpoint);
      }
      long sets =
          live.values().stream()
              .map(EndpointRecord::labels)
              .filter(l -> !l.isEmpty())
              .distinct()
              .count();
      assertThat(gossip).hasSize(live.size() + (int) sets);
      assertThat(reader.endpoints()).isEqualTo(live);
      assertThat(usage.gossipBytes())
          .isEqualTo(
              gossip.entrySet().stream()
                  .mapToInt(e -> OwnerQuota.bytes(e.getKey(), e.getValue()))
                  .sum());
    }
    assertThat(malformed).isZero();
  }

  @Test
  void anEndpointIsNeverShownWithoutItsLabels() {
    EndpointRecord endpoint = endpoint(1, 1);
    writer.publish(endpoint);
    String set = LabelSets.key(LabelSets.encode(endpoint.labels()));
    EndpointReader late = new EndpointReader(() -> malformed++);

    late.changed(endpoint.key(), gossip.get(endpoint.key()));
    late.changed(set, LabelSets.encode(endpoint(1, 2).labels()));
    assertThat(late.endpoints()).isEmpty();
    assertThat(malformed).isOne();

    late.changed(set, gossip.get(set));
    late.changed(set, null);
    assertThat(late.endpoints().values())
        .singleElement()
        .extracting(EndpointRecord::labels)
        .isSameAs(endpoint.labels());
  }
}
