package io.weft.vxlan.user;

/** Why the encryptor dropped a packet. */
public enum DropCause {
  /** From the TAP: not VXLAN in UDP, such as the private namespace's own neighbour discovery. */
  NOT_OVERLAY,
  /** From the TAP: inconsistent lengths. */
  TRUNCATED,
  /** From the TAP: an IP fragment; the VXLAN device's MTU is wrong. */
  FRAGMENT,
  /** There is no tunnel to that host. */
  NO_TUNNEL,
  /** There is a tunnel, but no outbound key yet. */
  NO_KEY,
  /** Longer than the underlay's MTU. */
  TOO_BIG,
  /** The send call failed. */
  SEND_FAILED,
  /** One byte 0xff that keeps a NAT's mapping open (RFC 3948, section 2.3): not an error. */
  KEEPALIVE,
  /** Starts with four zero bytes: IKE, which is unsupported (RFC 3948, section 2.2). */
  NON_ESP_MARKER,
  /** Shorter than ESP, or not aligned. */
  MALFORMED,
  /** No inbound SA has this SPI. */
  UNKNOWN_SPI,
  /** From a roamed peer, and the handoff to its queue is full. */
  QUEUE_FULL,
  /** Seen before, or too old (INV-SEC-2). */
  REPLAYED,
  /** The ICV is wrong. */
  NOT_AUTHENTIC,
  /** Authentic, but not a VXLAN packet in UDP. */
  BAD_PAYLOAD,
  /** Authentic, but outside the sending worker's scope (INV-SEC-7). */
  OUT_OF_SCOPE,
  /** Authentic and empty (RFC 4303, section 2.6): not an error. */
  DUMMY,
  /** The write to the TAP failed. */
  TAP_FAILED,
  /** The packet has a congestion mark that cannot be passed on (RFC 6040). */
  CONGESTED
}
