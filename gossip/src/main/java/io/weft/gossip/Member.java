package io.weft.gossip;

import io.weft.security.identity.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A snapshot of this node's view of a member.
 *
 * @param id the hash of its public key
 * @param name a display name; not unique, and may change
 * @param address its address for datagrams and links
 * @param state its liveness
 * @param incarnation raised only by the member itself, to refute a suspicion or failure
 * @param generation increases on each restart; a higher one supersedes all state of a lower one
 * @param version the highest version of its records that this node holds
 * @param rttMillis the smaller of the last two direct probes' round-trip times; -1 if unknown
 * @param labels its labels
 * @param degraded whether it is present but acknowledges probes only over TCP
 */
public record Member(
    NodeId id,
    String name,
    PeerAddress address,
    MemberState state,
    long incarnation,
    long generation,
    long version,
    double rttMillis,
    SortedMap<String, String> labels,
    boolean degraded) {

  /** The human-readable cause reported for a degraded member. */
  public static final String DEGRADED_CAUSE = "answers over its link only: its UDP seems blocked";

  /** The cause of a failure in which the member's host still responds. */
  public static final String EXITED_CAUSE = "its process has exited: its port is closed";

  public Member {
    labels =
        labels.isEmpty()
            ? Collections.emptySortedMap()
            : Collections.unmodifiableSortedMap(new TreeMap<>(labels));
  }

  /** Whether the member is alive or suspected. Only then are its records visible. */
  public boolean present() {
    return state == MemberState.ALIVE || state == MemberState.SUSPECT;
  }
}
