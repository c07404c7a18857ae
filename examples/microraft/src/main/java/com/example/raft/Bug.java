package com.example.raft;

/** A mistake to plant in the {@link WriteAheadLog}, so that the tests have something to find. */
public enum Bug {
  NONE,
  /** Log entries are acknowledged without a sync. */
  LOG_NOT_SYNCED,
  /** The term and the vote are acknowledged without a sync. */
  VOTE_NOT_SYNCED,
  /** Recovery restores the term, but not the vote. */
  VOTE_FORGOTTEN,
  /** Recovery appends after a torn record, which hides all later records from the next recovery. */
  TORN_TAIL_KEPT
}
