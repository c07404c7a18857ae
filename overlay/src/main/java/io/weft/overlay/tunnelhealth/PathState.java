package io.weft.overlay.tunnelhealth;

/** Whether frames get through a tunnel and back. */
public enum PathState {
  /** Not known yet, or there are no keys. */
  CONNECTING,
  /** Frames of full size pass. */
  UP,
  /** Small frames pass, those of full size do not. */
  DEGRADED,
  /** No frames pass. */
  DOWN;

  /** As in JSON: {@code connecting}, {@code up}, {@code degraded}, {@code down}. */
  public String label() {
    return switch (this) {
      case CONNECTING -> "connecting";
      case UP -> "up";
      case DEGRADED -> "degraded";
      case DOWN -> "down";
    };
  }
}
