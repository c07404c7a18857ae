package io.weft.identity.serve;

/** The gRPC status codes with which a call can end. */
enum Status {
  INVALID_ARGUMENT(3),
  PERMISSION_DENIED(7),
  RESOURCE_EXHAUSTED(8),
  UNIMPLEMENTED(12),
  UNAVAILABLE(14);

  final int code;

  Status(int code) {
    this.code = code;
  }
}
