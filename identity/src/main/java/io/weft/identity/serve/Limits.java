package io.weft.identity.serve;

/**
 * The Workload API's bounds that tests vary.
 *
 * @param waitMillis how long a call waits for an SVID, since Docker's labels arrive late
 * @param idleMillis how long a connection may have no call
 * @param graceMillis how long a new endpoint may be unserved before that is a problem
 */
record Limits(
    int connectionsPerNamespace,
    int connectionsPerHost,
    long waitMillis,
    long idleMillis,
    long graceMillis) {
  static final Limits DEFAULT = new Limits(32, 2_048, 3_000, 30_000, 10_000);
}
