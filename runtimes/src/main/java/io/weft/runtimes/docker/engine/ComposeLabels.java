package io.weft.runtimes.docker.engine;

import io.weft.overlay.registry.ComposeOrigin;
import io.weft.overlay.registry.Network;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The labels that make Compose check a mirror against its file. Compose uses a network as it is
 * unless the network has the project's label and a different configuration hash. In that case it
 * creates the network again, which is the only way for the driver to see the file's settings.
 */
public final class ComposeLabels {
  public static final String PREFIX = "com.docker.compose.";
  static final String KEY = PREFIX + "network";
  static final String PROJECT = PREFIX + "project";
  public static final String HASH = PREFIX + "config-hash";

  /** A placeholder that matches the hash of no network definition. */
  private static final String UNKNOWN_HASH = "unknown";

  private ComposeLabels() {}

  /** Whether Compose created the network, or its name has Compose's form, PROJECT_KEY. */
  public static boolean applyTo(Network network) {
    return !network.composeKey().isEmpty() || network.name().lastIndexOf('_') > 0;
  }

  /** The labels of the network's mirror. */
  public static Map<String, String> of(Network network) {
    if (!applyTo(network)) {
      return Map.of();
    }
    String name = network.name();
    String key =
        network.composeKey().isEmpty()
            ? name.substring(name.lastIndexOf('_') + 1)
            : network.composeKey();
    ComposeOrigin origin = network.composeOrigin();
    Map<String, String> labels = new TreeMap<>();
    labels.put(KEY, key);

    labels.put(HASH, origin.hash().isEmpty() ? UNKNOWN_HASH : origin.hash());
    if (!origin.project().isEmpty()) {
      labels.put(PROJECT, origin.project());
    } else if (name.endsWith("_" + key)) {
      labels.put(PROJECT, name.substring(0, name.length() - key.length() - 1));
    }
    return Collections.unmodifiableMap(labels);
  }

  /**
   * The Compose origin to record for a new network. It has no hash if a mirror would lack some of
   * its settings.
   */
  public static ComposeOrigin originOf(EngineNetwork docker) {
    boolean engineOnly =
        docker
                .json()
                .path("Labels")
                .propertyStream()
                .anyMatch(label -> !label.getKey().startsWith(PREFIX))
            || docker
                .json()
                .path("Options")
                .propertyStream()
                .anyMatch(option -> DockerOptions.isPerEngine(option.getKey()));
    return new ComposeOrigin(docker.label(PROJECT), engineOnly ? "" : docker.label(HASH));
  }
}
