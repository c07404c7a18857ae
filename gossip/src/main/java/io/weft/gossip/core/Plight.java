package io.weft.gossip.core;

/**
 * Extra state of a member that is not alive.
 */
sealed interface Plight permits Suspicion, Gone {}
