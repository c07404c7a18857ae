package io.weft.node.api.view;

import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All tunnels, ordered by peer.
 *
 * @param drops packets that this host did not pass on, such as those in clear, by cause; only
 *     causes that have occurred
 */
public record TunnelsView(List<TunnelView> tunnels, SortedMap<String, Long> drops) {
  /** An older agent tells of no drops. */
  public TunnelsView {
    drops = Objects.requireNonNullElseGet(drops, TreeMap::new);
  }
}
