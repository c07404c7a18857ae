package io.weft.overlay.config;

import io.weft.overlay.input.InputText;

/**
 * A configuration error.
 *
 * @param key as the user wrote it
 * @param message the problem, the allowed values and any suggestion, in one line
 */
public record ConfigError(Origin origin, String key, String message) {
  /** As one line: {@code weft.yaml:3: gossip.prot: ...}. */
  @Override
  public String toString() {
    return InputText.error(origin + ": " + (key.isEmpty() ? "" : key + ": ") + message);
  }
}
