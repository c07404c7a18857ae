package io.weft.overlay.agent.labels;

import io.weft.gossip.core.GossipInput;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.registry.Host;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Gossips the names of containers that have discovery labels but no endpoint, so that the host that
 * serves discovery can report them.
 */
public final class UnattachedContainers {
  private static final String KEY_PREFIX = "un/";
  private static final int MAX_CHARS = 512;

  /** The names of all of this host's unattached containers, for one discovery tool. */
  public record Listed(LabelGroup tool, List<String> names) implements HostInput {}

  private final ClusterContext cluster;
  private final Map<LabelGroup, String> own = new EnumMap<>(LabelGroup.class);

  UnattachedContainers(ClusterContext cluster) {
    this.cluster = cluster;
  }

  void publish(Listed listed) {
    String names = shorten(String.join(", ", listed.names()));
    String before = own.put(listed.tool(), names);
    if (names.equals(before)) {
      return;
    }
    HostContext context = cluster.context();
    String key = KEY_PREFIX + listed.tool().prefix();
    if (!names.isEmpty()) {
      context.gossip(new GossipInput.PutRecord(key, names.getBytes(StandardCharsets.UTF_8)));
    } else if (before != null) {
      context.gossip(new GossipInput.RemoveRecord(key));
    } else if (context.options.ranBefore()) {
      context.withdrawStaleRecord(key);
    }
  }

  /** Names each host's containers. */
  void forEach(LabelGroup tool, Consumer<String> action) {
    for (Host host : cluster.replica().view().hosts()) {
      String names =
          host.id().equals(cluster.context().self)
              ? own.getOrDefault(tool, "")
              : cluster
                  .directory()
                  .record(host.id(), KEY_PREFIX + tool.prefix())
                  .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                  .orElse("");
      if (!names.isEmpty()) {
        action.accept(shorten(names) + " on " + host.name());
      }
    }
  }

  private static String shorten(String names) {
    return names.length() > MAX_CHARS ? names.substring(0, MAX_CHARS) + "..." : names;
  }
}
