package io.weft.overlay.registry;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** How many interfaces a network gives a Docker container when it starts. */
public enum DockerInterfaces {
  /** A second interface, on {@code docker_gwbridge}, has the default route and published ports. */
  TWO,
  /** Two interfaces for a container that publishes ports, and one for any other. */
  AUTO,
  /** One interface, with a default route through Weft's gateway. Weft publishes the ports. */
  ONE,
  /** As {@link #TWO}, but programs see only the Weft address. */
  HIDDEN;

  /** The values, for messages. */
  public static final String CHOICES = "hidden, one, two or auto";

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

  /** The setting with this {@link #text}. */
  public static Optional<DockerInterfaces> of(String text) {
    return Arrays.stream(values()).filter(value -> value.text().equals(text)).findFirst();
  }
}
