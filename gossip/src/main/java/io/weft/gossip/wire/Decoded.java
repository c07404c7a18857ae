package io.weft.gossip.wire;

/** The result of decoding. Malformed input never causes an exception. */
public sealed interface Decoded {

  /** A valid message. */
  record Message(Envelope envelope) implements Decoded {}

  /** Invalid input. */
  record Malformed(Cause cause) implements Decoded {}

  /** Why input was rejected. */
  enum Cause {
    /** Shorter than the header. */
    TOO_SHORT,
    /** Not a gossip message. */
    BAD_MAGIC,
    /** Unsupported protocol version. */
    BAD_VERSION,
    /** Invalid protobuf after the header. */
    BAD_PROTOBUF,
    /** A field is missing, or outside its range. */
    BAD_FIELD,
    /** The named sender is not the node that encrypted the datagram, or the link's peer. */
    WRONG_SENDER,
    /** A generation, incarnation or version jumped too far; only that item is dropped. */
    IMPLAUSIBLE,
    /** The member table is full; only that item is dropped. */
    NO_ROOM,
    /** A record has an invalid signature; its delta and all later ones are dropped. */
    FORGED
  }
}
