package io.weft.simulator.scenario;

import io.weft.overlay.input.InputText;

/**
 * An error in a scenario file.
 *
 * @param line counted from 1
 * @param path such as {@code faults[2].crash.hosts}; may be empty
 * @param message the problem and the allowed values, in one line
 */
public record ScenarioError(String file, int line, String path, String message) {
  /** As one line: {@code split.yaml:3: faults[0].for: ...}. */
  @Override
  public String toString() {
    return InputText.excerpt(
        file + ":" + line + ": " + (path.isEmpty() ? "" : path + ": ") + message);
  }
}
