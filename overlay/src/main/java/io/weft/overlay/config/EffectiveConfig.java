package io.weft.overlay.config;

import java.util.List;

/**
 * The merged configuration, with each value's origin.
 *
 * @param entries every key, in documentation order
 */
public record EffectiveConfig(WeftConfig config, List<Entry> entries) {

  public EffectiveConfig {
    entries = List.copyOf(entries);
  }

  /**
   * One key's value.
   *
   * @param value as it would be written in a file; items of lists and pairs joined by commas
   */
  public record Entry(String key, String value, Origin origin) {}
}
