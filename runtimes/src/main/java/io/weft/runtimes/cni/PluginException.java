package io.weft.runtimes.cni;

/** A failure to report to the container runtime. */
final class PluginException extends RuntimeException {
  private static final long serialVersionUID = 1;

  final Code code;

  PluginException(Code code, String message) {
    super(message);
    this.code = code;
  }
}
