package io.weft.overlay.records;

import java.util.Optional;

/** Which data plane a host runs. */
public enum DriverKind {
  /** ESP in the kernel. */
  KERNEL("kernel"),
  /** ESP in user space. */
  USER("user"),
  /** No encryption. */
  CLEAR("clear");

  private final String text;

  DriverKind(String text) {
    this.text = text;
  }

  /** The name in output and on the wire. */
  public String text() {
    return text;
  }

  public static Optional<DriverKind> of(String text) {
    for (DriverKind kind : values()) {
      if (kind.text.equals(text)) {
        return Optional.of(kind);
      }
    }
    return Optional.empty();
  }
}
