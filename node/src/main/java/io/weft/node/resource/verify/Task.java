package io.weft.node.resource.verify;

/**
 * A request to a tested host; sent between agents as JSON.
 *
 * @param name the endpoint to create or to expect, or the name to resolve
 * @param address where to send traffic, or what the name must resolve to
 * @param waitMillis the time for this attempt
 */
record Task(Kind kind, String network, String name, String address, long waitMillis) {
  enum Kind {
    HELLO,
    ATTACH,
    /** Responds with a failure from the host's status, if it has one. */
    STATUS,
    DETACH,
    SMALL,
    FULL_SIZE,
    TRANSFER,
    RESOLVE,
    CONNECT,
    HAIRPIN,
    DENIED
  }

  Task(Kind kind, String network, String name, String address) {
    this(kind, network, name, address, 0);
  }

  Task(Kind kind, String network) {
    this(kind, network, "", "");
  }

  Task waiting(long millis) {
    return new Task(kind, network, name, address, millis);
  }
}
