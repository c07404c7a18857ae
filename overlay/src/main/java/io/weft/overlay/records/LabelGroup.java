package io.weft.overlay.records;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Labels that configure something. Each group is gossiped whole or not at all, since a router
 * without its authentication label would be open.
 */
public enum LabelGroup {
  SERVICE("weft.service."),
  PROMETHEUS("prometheus.io/"),
  TRAEFIK("traefik.");

  private final String prefix;

  LabelGroup(String prefix) {
    this.prefix = prefix;
  }

  public static boolean includes(String key) {
    return Stream.of(values()).anyMatch(group -> key.startsWith(group.prefix));
  }

  public String prefix() {
    return prefix;
  }

  /** The key that stands in for the group if that is too large. */
  public String overflowKey() {
    return prefix + "overflow";
  }

  public SortedMap<String, String> of(SortedMap<String, String> labels) {
    return labels.subMap(prefix, prefix + Character.MAX_VALUE);
  }

  /**
   * The group's labels without their prefix.
   *
   * @throws IllegalArgumentException if they were too large to gossip
   */
  public SortedMap<String, String> read(SortedMap<String, String> labels) {
    if (labels.containsKey(overflowKey())) {
      throw new IllegalArgumentException(
          "its %s* labels are too large; use fewer, of at most %d characters"
              .formatted(prefix, RecordLimits.MAX_TEXT));
    }
    SortedMap<String, String> settings = new TreeMap<>();
    of(labels).forEach((key, value) -> settings.put(key.substring(prefix.length()), value));
    return settings;
  }
}
