package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of each container of a {@link DrainRequest}. */
public record DrainsView(List<Drain> drains) {
  /**
   * One container.
   *
   * @param id the ID of one of its endpoints
   * @param state serving, draining or drained
   * @param clients the 16 most active
   * @param obstacle why the drain has not begun, or cannot see the connections
   */
  public record Drain(
      String id, String name, String state, List<ClientView> clients, @Nullable String obstacle) {}
}
