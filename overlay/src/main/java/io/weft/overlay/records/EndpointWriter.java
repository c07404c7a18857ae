package io.weft.overlay.records;

import io.weft.gossip.core.GossipInput;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes this host's endpoints as gossip records. A label set is written before its first user
 * and removed after its last, and peers receive a host's writes in order.
 */
public final class EndpointWriter {
  private final Consumer<GossipInput> gossip;
  private final Map<String, String> labelSetOf = new TreeMap<>();
  private final Map<String, Integer> users = new TreeMap<>();

  public EndpointWriter(Consumer<GossipInput> gossip) {
    this.gossip = gossip;
  }

  /** Adds or replaces an endpoint. */
  public void publish(EndpointRecord endpoint) {
    String former = labelSetOf.remove(endpoint.id());
    byte[] value =
        !endpoint.labels().isEmpty()
            ? RecordCodec.withoutLabels(endpoint)
                .setLabelSet(acquire(endpoint))
                .build()
                .toByteArray()
            : RecordCodec.encode(endpoint);
    gossip.accept(new GossipInput.PutRecord(endpoint.key(), value));
    release(former);
  }

  public void withdraw(EndpointRecord endpoint) {
    gossip.accept(new GossipInput.RemoveRecord(endpoint.key()));
    release(labelSetOf.remove(endpoint.id()));
  }

  private String acquire(EndpointRecord endpoint) {
    byte[] labels = LabelSets.encode(endpoint.labels());
    String key = LabelSets.key(labels);
    labelSetOf.put(endpoint.id(), key);
    if (users.merge(key, 1, Integer::sum) == 1) {
      gossip.accept(new GossipInput.PutRecord(key, labels));
    }
    return key;
  }

  private void release(@Nullable String key) {
    if (key != null && users.merge(key, -1, Integer::sum) == 0) {
      users.remove(key);
      gossip.accept(new GossipInput.RemoveRecord(key));
    }
  }
}
