package io.weft.gossip;

import io.weft.security.identity.NodeId;

/**
 * A user event received by this member.
 *
 * @param from the originating member
 * @param fromName that member's name
 * @param ltime Lamport time: higher than that of any event the originator had seen. Sorting by this
 *     and then {@code from} gives the same order on all members; delivery order may differ
 * @param name 1 to 128 bytes of UTF-8, without control characters
 * @param payload application data; shared between listeners, so do not modify it
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record UserEvent(NodeId from, String fromName, long ltime, String name, byte[] payload) {}
