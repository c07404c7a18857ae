package io.weft.overlay.agent.control;

import io.weft.gossip.UserEvent;
import org.jspecify.annotations.Nullable;

/**
 * An operator-visible event.
 *
 * @param type such as {@code member-failed}
 * @param subject what it happened to: a name, an id, a block
 * @param cause a human-readable reason
 * @param userEvent the user event being reported; null for a system event
 */
public record HostEvent(String type, String subject, String cause, @Nullable UserEvent userEvent) {
  /** Creates a system event, as opposed to a user event. */
  public HostEvent(String type, String subject, String cause) {
    this(type, subject, cause, null);
  }
}
