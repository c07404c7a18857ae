package io.weft.overlay.registry;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** How a network's Docker containers reach the outside. */
public enum DockerInterfaces {
  /** The value of a pool, and a mode of old logs and snapshots. It acts as {@link #HIDDEN}. */
  TWO,
  /** A mode of old logs and snapshots. It acts as {@link #HIDDEN}. */
  AUTO,
  /** Through Weft's gateway. Weft publishes the ports. */
  ONE,
  /**
   * Through the Docker router, and so through {@code docker_gwbridge}. Docker publishes the ports.
   */
  HIDDEN;

  /** The values, for messages. */
  public static final String CHOICES =
      "hidden or one (replace 'two' and 'auto' with 'hidden', or omit the setting)";

  /** The setting of a new network that names none. */
  public static DockerInterfaces defaultFor(NetworkKind kind, int featureLevel) {
    if (kind == NetworkKind.POOL) {
      return TWO;
    }
    if (Capability.HIDDEN_ADDRESSES.availableAt(featureLevel)) {
      return HIDDEN;
    }
    return Capability.DOCKER_INTERFACES.availableAt(featureLevel) ? AUTO : TWO;
  }

  /** The name in the API and on the command line. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The mode with this {@link #text}, if users can choose it. */
  public static Optional<DockerInterfaces> of(String text) {
    return Stream.of(HIDDEN, ONE).filter(value -> value.text().equals(text)).findFirst();
  }
}
