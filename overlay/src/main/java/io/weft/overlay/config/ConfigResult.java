package io.weft.overlay.config;

import java.util.List;

/** The result of loading the configuration. */
public sealed interface ConfigResult {

  record Valid(EffectiveConfig config) implements ConfigResult {}

  /** At least one error, ordered by source and line. */
  record Invalid(List<ConfigError> errors) implements ConfigResult {
    public Invalid {
      errors = List.copyOf(errors);
    }
  }
}
