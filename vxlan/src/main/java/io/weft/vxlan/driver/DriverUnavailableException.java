package io.weft.vxlan.driver;

/** This host cannot run the requested driver. The message gives the cause and the remedy. */
public final class DriverUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public DriverUnavailableException(String message) {
    super(message);
  }

  public DriverUnavailableException(String message, Throwable cause) {
    super(message, cause);
  }
}
