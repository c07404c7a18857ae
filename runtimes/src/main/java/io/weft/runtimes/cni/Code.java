package io.weft.runtimes.cni;

/** The CNI error codes that the agent returns. 100 is Weft's own. */
enum Code {
  UNSUPPORTED_FIELD(2),
  UNKNOWN_CONTAINER(3),
  INVALID_ENVIRONMENT(4),
  UNDECODABLE(6),
  INVALID_CONFIG(7),
  TRY_AGAIN(11),
  NOT_AVAILABLE(50),
  CHECK_FAILED(100);

  final int number;

  Code(int number) {
    this.number = number;
  }
}
