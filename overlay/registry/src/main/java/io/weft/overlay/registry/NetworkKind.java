package io.weft.overlay.registry;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The connectivity that a network provides to its endpoints. */
public enum NetworkKind {
  /** An overlay network whose endpoints may have a route out. */
  OVERLAY,
  /** An overlay network with no route out. */
  INTERNAL,
  /** Addresses only, for networks that another driver carries. */
  POOL;

  /** The name in the API and on the command line. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The kind with this {@link #text}. */
  public static Optional<NetworkKind> of(String text) {
    return Arrays.stream(values()).filter(kind -> kind.text().equals(text)).findFirst();
  }
}
