package io.weft.gossip;

import io.weft.security.identity.NodeId;

/**
 * A direct request received by this member.
 *
 * @param from the requesting member, as authenticated by its link
 * @param name the request's name
 * @param payload application data
 * @param timeoutMillis how long the requester waits in total; a later response is discarded
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Request(NodeId from, String name, byte[] payload, long timeoutMillis) {
  /** Maximum size of the payload of a request or response. */
  public static final int MAX_PAYLOAD_BYTES = 4 * 1024 * 1024;
}
