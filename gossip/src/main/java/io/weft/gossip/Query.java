package io.weft.gossip;

import io.weft.security.identity.NodeId;

/**
 * A query received by this member.
 *
 * @param from the originating member
 * @param fromName that member's name
 * @param generation that member's generation
 * @param number its sequence number; with the generation, matches a response to the query
 * @param ltime Lamport time, as in {@link UserEvent}
 * @param name the query's name
 * @param payload application data
 * @param timeoutMillis how long the originator waits for responses
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Query(
    NodeId from,
    String fromName,
    long generation,
    long number,
    long ltime,
    String name,
    byte[] payload,
    long timeoutMillis) {}
