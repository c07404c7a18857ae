package io.weft.gossip.wire;

import io.weft.security.identity.NodeId;

/**
 * Summarizes a replica of one owner's records.
 *
 * @param head the highest version held without gaps; 0 for none
 * @param gcVersion tombstones up to this version have been collected
 * @param content a hash of the live records; 0 if omitted
 */
public record OwnerDigest(NodeId owner, long generation, long head, long gcVersion, long content) {}
