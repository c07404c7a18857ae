package io.weft.gossip.core;

/** Extra state of a member that is not alive. */
sealed interface FailureState permits Suspicion, Absence {}
