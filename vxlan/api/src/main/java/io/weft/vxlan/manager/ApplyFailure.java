package io.weft.vxlan.manager;

import org.jspecify.annotations.Nullable;

/**
 * Something that could not be brought to the desired state.
 *
 * @param device the device that it is about; null when it is about the tunnels to peers
 * @param text a one-line message for operators
 * @param remedy a command that fixes it, if one is known
 */
public record ApplyFailure(@Nullable String device, String text, @Nullable String remedy) {
  public ApplyFailure(@Nullable String device, String text) {
    this(device, text, null);
  }

  @Override
  public String toString() {
    return remedy == null ? text : text + "; run " + remedy;
  }
}
