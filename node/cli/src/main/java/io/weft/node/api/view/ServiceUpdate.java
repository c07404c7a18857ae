package io.weft.node.api.view;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Changes to a load-balanced service.
 *
 * @param selector null keeps it
 * @param options by their keys in a manifest; commas separate a list's items, and an empty value
 *     restores the default
 */
public record ServiceUpdate(
    @Nullable SortedMap<String, String> selector, SortedMap<String, String> options) {
  /** The settings that are given, in the form of {@link #options}. */
  public static SortedMap<String, String> optionsOf(BalancerView view) {
    SortedMap<String, String> options = new TreeMap<>();
    put(options, "ports", view.ports().isEmpty() ? null : String.join(",", view.ports()), "");
    put(options, "publish", view.publish() == null ? null : String.join(",", view.publish()), "");
    put(options, "preserve-client", view.preserveClient(), "");
    put(options, "algorithm", view.algorithm(), "");
    put(options, "split", view.split(), "");
    put(options, "max-connections", view.maxConnections(), "");
    put(options, "health", view.health(), "");
    put(options, "health-interval", view.healthIntervalMillis(), "ms");
    put(options, "health-timeout", view.healthTimeoutMillis(), "ms");
    put(options, "max-fails", view.maxFails(), "");
    put(options, "eject-time", view.ejectMillis(), "ms");
    return options;
  }

  private static void put(
      Map<String, String> options, String key, @Nullable Object value, String unit) {
    if (value != null) {
      options.put(key, value + unit);
    }
  }
}
